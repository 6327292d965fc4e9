<?xml version="1.0" encoding="UTF-8"?>
<assessmentItem xmlns="http://www.imsglobal.org/xsd/imsqti_v2p2" identifier="formulas" title="Formulas" adaptive="false" timeDependent="false" xml:lang="en">
  <responseDeclaration identifier="RESPONSE" cardinality="multiple" baseType="identifier"><correctResponse><value>o0</value></correctResponse></responseDeclaration>
  <outcomeDeclaration identifier="SCORE" cardinality="single" baseType="float"><defaultValue><value>0</value></defaultValue></outcomeDeclaration>
  <itemBody>
    <p>Which of these have a power? <math xmlns="http://www.w3.org/1998/Math/MathML"><mn>1000</mn><mo>+</mo><mn>2000</mn><mo>+</mo><mn>3000</mn><mo>+</mo><mn>4000</mn><mo>+</mo><mn>5000</mn><mo>+</mo><mn>6000</mn><mo>+</mo><mn>7000</mn><mo>+</mo><mn>8000</mn></math></p>
    <div><math xmlns="http://www.w3.org/1998/Math/MathML" display="block"><mn>1000</mn><mo>+</mo><mn>2000</mn><mo>+</mo><mn>3000</mn><mo>+</mo><mn>4000</mn><mo>+</mo><mn>5000</mn><mo>+</mo><mn>6000</mn><mo>+</mo><mn>7000</mn><mo>+</mo><mn>8000</mn></math></div>
    <table><tbody><tr><td>1000</td><td>2000</td><td>3000</td><td>4000</td><td>5000</td><td>6000</td><td>7000</td><td>8000</td></tr></tbody></table>
    <choiceInteraction responseIdentifier="RESPONSE" shuffle="false" maxChoices="0">
      <simpleChoice identifier="o0"><math xmlns="http://www.w3.org/1998/Math/MathML"><msup><mi>x</mi><mn>2</mn></msup></math></simpleChoice>
      <simpleChoice identifier="o1"><math xmlns="http://www.w3.org/1998/Math/MathML"><msub><mi>x</mi><mn>2</mn></msub></math></simpleChoice>
      <simpleChoice identifier="o2"><math xmlns="http://www.w3.org/1998/Math/MathML"><mfrac><mi>x</mi><mn>2</mn></mfrac></math></simpleChoice>
      <simpleChoice identifier="o3"><math xmlns="http://www.w3.org/1998/Math/MathML"><msqrt><mi>x</mi></msqrt></math></simpleChoice>
      <simpleChoice identifier="o4">10<sup>2</sup></simpleChoice>
      <simpleChoice identifier="o5">102</simpleChoice>
      <simpleChoice identifier="o6">10₂</simpleChoice>
      <simpleChoice identifier="o7"><math xmlns="http://www.w3.org/1998/Math/MathML"><mn>1000</mn><mo>+</mo><mn>2000</mn><mo>+</mo><mn>3000</mn><mo>+</mo><mn>4000</mn><mo>+</mo><mn>5000</mn><mo>+</mo><mn>6000</mn><mo>+</mo><mn>7000</mn><mo>+</mo><mn>8000</mn></math></simpleChoice>
      <simpleChoice identifier="o8"><img src="map.png" alt="A round lake"/></simpleChoice>
    </choiceInteraction>
  </itemBody>
  <responseProcessing template="http://www.imsglobal.org/question/qti_v2p2/rptemplates/match_correct"/>
</assessmentItem>
