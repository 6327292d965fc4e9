<?xml version="1.0" encoding="UTF-8"?>
<assessmentItem xmlns="http://www.imsglobal.org/xsd/imsqti_v2p2" identifier="order" title="Lengths" adaptive="false" timeDependent="false" xml:lang="en">
  <responseDeclaration identifier="RESPONSE" cardinality="ordered" baseType="identifier"><correctResponse><value>b</value><value>a</value><value>c</value></correctResponse></responseDeclaration>
  <outcomeDeclaration identifier="SCORE" cardinality="single" baseType="float"><defaultValue><value>0</value></defaultValue></outcomeDeclaration>
  <itemBody>
    <orderInteraction responseIdentifier="RESPONSE" shuffle="true"><prompt>From the shortest to the longest</prompt><simpleChoice identifier="a">एक मीटर</simpleChoice><simpleChoice identifier="b">एक फूट</simpleChoice><simpleChoice identifier="c">10<sup>3</sup> m</simpleChoice></orderInteraction>
  </itemBody>
  <responseProcessing template="http://www.imsglobal.org/question/qti_v2p2/rptemplates/match_correct"/>
</assessmentItem>
