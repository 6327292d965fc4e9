<?xml version="1.0" encoding="UTF-8"?>
<manifest xmlns="http://www.imsglobal.org/xsd/imscp_v1p1" identifier="kinds">
  <metadata><schema>QTIv2.2 Package</schema><schemaversion>1.0.0</schemaversion></metadata>
  <organizations/>
  <resources>
    <resource identifier="r-choice" type="imsqti_item_xmlv2p2" href="choice.xml"><file href="choice.xml"/></resource>
    <resource identifier="r-select" type="imsqti_item_xmlv2p2" href="select.xml"><file href="select.xml"/></resource>
    <resource identifier="r-inline" type="imsqti_item_xmlv2p2" href="inline.xml"><file href="inline.xml"/></resource>
    <resource identifier="r-entry" type="imsqti_item_xmlv2p2" href="entry.xml"><file href="entry.xml"/></resource>
    <resource identifier="r-long" type="imsqti_item_xmlv2p2" href="long.xml"><file href="long.xml"/></resource>
    <resource identifier="r-essays" type="imsqti_item_xmlv2p2" href="essays.xml"><file href="essays.xml"/></resource>
    <resource identifier="r-order" type="imsqti_item_xmlv2p2" href="order.xml"><file href="order.xml"/></resource>
    <resource identifier="r-match" type="imsqti_item_xmlv2p2" href="match.xml"><file href="match.xml"/></resource>
    <resource identifier="r-associate" type="imsqti_item_xmlv2p2" href="associate.xml"><file href="associate.xml"/></resource>
    <resource identifier="r-gaps" type="imsqti_item_xmlv2p2" href="gaps.xml"><file href="gaps.xml"/></resource>
    <resource identifier="r-hottext" type="imsqti_item_xmlv2p2" href="hottext.xml"><file href="hottext.xml"/></resource>
    <resource identifier="r-hotspot" type="imsqti_item_xmlv2p2" href="hotspot.xml"><file href="hotspot.xml"/><file href="map.png"/></resource>
    <resource identifier="r-slider" type="imsqti_item_xmlv2p2" href="slider.xml"><file href="slider.xml"/></resource>
    <resource identifier="r-formulas" type="imsqti_item_xmlv2p2" href="formulas.xml"><file href="formulas.xml"/></resource>
    <resource identifier="r-boxes" type="imsqti_item_xmlv2p2" href="boxes.xml"><file href="boxes.xml"/></resource>
  </resources>
</manifest>
