<?xml version="1.0" encoding="UTF-8"?>
<assessmentItem xmlns="http://www.imsglobal.org/xsd/imsqti_v2p2" identifier="associate" title="Pairs" adaptive="false" timeDependent="false" xml:lang="en">
  <responseDeclaration identifier="RESPONSE" cardinality="multiple" baseType="pair"><correctResponse><value>day night</value><value>up down</value></correctResponse></responseDeclaration>
  <outcomeDeclaration identifier="SCORE" cardinality="single" baseType="float"><defaultValue><value>0</value></defaultValue></outcomeDeclaration>
  <itemBody>
    <associateInteraction responseIdentifier="RESPONSE" shuffle="false" maxAssociations="2"><prompt>Which are opposites?</prompt><simpleAssociableChoice identifier="day" matchMax="1">दिवस</simpleAssociableChoice><simpleAssociableChoice identifier="up" matchMax="1">वर</simpleAssociableChoice><simpleAssociableChoice identifier="night" matchMax="1">रात्र</simpleAssociableChoice><simpleAssociableChoice identifier="down" matchMax="1">खाली</simpleAssociableChoice><simpleAssociableChoice identifier="half" matchMax="1"><math xmlns="http://www.w3.org/1998/Math/MathML"><mfrac><mi>x</mi><mn>2</mn></mfrac></math></simpleAssociableChoice><simpleAssociableChoice identifier="hundred" matchMax="1">10<sup>2</sup></simpleAssociableChoice></associateInteraction>
  </itemBody>
  <responseProcessing template="http://www.imsglobal.org/question/qti_v2p2/rptemplates/match_correct"/>
</assessmentItem>
