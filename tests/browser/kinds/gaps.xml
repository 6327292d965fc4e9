<?xml version="1.0" encoding="UTF-8"?>
<assessmentItem xmlns="http://www.imsglobal.org/xsd/imsqti_v2p2" identifier="gaps" title="Seasons" adaptive="false" timeDependent="false" xml:lang="en">
  <responseDeclaration identifier="RESPONSE" cardinality="multiple" baseType="directedPair"><correctResponse><value>w g1</value><value>s g2</value></correctResponse></responseDeclaration>
  <outcomeDeclaration identifier="SCORE" cardinality="single" baseType="float"><defaultValue><value>0</value></defaultValue></outcomeDeclaration>
  <itemBody>
    <gapMatchInteraction responseIdentifier="RESPONSE" shuffle="false"><gapText identifier="w" matchMax="1">हिवाळा</gapText><gapText identifier="s" matchMax="1">उन्हाळा</gapText><gapText identifier="r" matchMax="1">H₂O</gapText>
      <blockquote><p>After the cold <gap identifier="g1"/> comes the hot <gap identifier="g2"/>.</p></blockquote></gapMatchInteraction>
  </itemBody>
  <responseProcessing template="http://www.imsglobal.org/question/qti_v2p2/rptemplates/match_correct"/>
</assessmentItem>
