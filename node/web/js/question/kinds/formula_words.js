// The words of formulas as schools say them. They follow the question's language, not the page's, and must be there without the
// network: so they are not in locales/.

/** @type {Record<string, [hi: string, mr: string]>} */
const WORDS = {
  squared: ["का वर्ग", "चा वर्ग"],
  cubed: ["का घन", "चा घन"],
  "to the power": ["की घात", "चा घात"],
  subscript: ["पादांक", "पादांक"],
  superscript: ["शीर्षांक", "शीर्षांक"],
  over: ["बटा", "छेद"],
  "square root of": ["वर्गमूल", "वर्गमुळात"],
  "cube root of": ["घनमूल", "घनमुळात"],
  "root with index": ["करणी घात", "करणी कोटी"],
  of: ["में", "मध्ये"],
  "with above it": ["के ऊपर", "च्या वर"],
  "with below it": ["के नीचे", "च्या खाली"],
  "on its left": ["के बाईं ओर", "च्या डावीकडे"],
  enclosed: ["घेरे में", "चौकटीत"],
  row: ["पंक्ति", "ओळ"],
  "end of table": ["सारणी समाप्त", "सारणी पूर्ण"],
  blank: ["रिक्त स्थान", "रिकामी जागा"],
  plus: ["धन", "अधिक"],
  minus: ["ऋण", "वजा"],
  "plus or minus": ["धन या ऋण", "अधिक किंवा वजा"],
  times: ["गुणा", "गुणिले"],
  dot: ["बिंदु", "बिंदू"],
  "divided by": ["भाग", "भागिले"],
  equals: ["बराबर", "बरोबर"],
  "is not equal to": ["बराबर नहीं", "बरोबर नाही"],
  // Both languages put "is smaller" after the two sides. Between them it could mean either, so these are said as in English.
  "is less than": ["लेस दैन", "लेस दॅन"],
  "is greater than": ["ग्रेटर दैन", "ग्रेटर दॅन"],
  "is at most": ["लेस दैन या बराबर", "लेस दॅन किंवा बरोबर"],
  "is at least": ["ग्रेटर दैन या बराबर", "ग्रेटर दॅन किंवा बरोबर"],
  "open bracket": ["कोष्ठक शुरू", "कंस सुरू"],
  "close bracket": ["कोष्ठक बंद", "कंस पूर्ण"],
  factorial: ["क्रमगुणित", "क्रमगुणित"],
  "vertical bar": ["खड़ी रेखा", "उभी रेघ"],
};

/**
 * Signs that voices leave out, or know in English only.
 * @type {Record<string, string>}
 */
export const SIGNS = {
  "+": "plus", "-": "minus", "−": "minus", "–": "minus", "±": "plus or minus", "×": "times", "*": "times", "·": "dot", "⋅": "dot",
  "÷": "divided by", "/": "divided by", "=": "equals", "≠": "is not equal to", "<": "is less than", ">": "is greater than",
  "≤": "is at most", "≥": "is at least", "(": "open bracket", ")": "close bracket", "!": "factorial", "|": "vertical bar",
};

/**
 * An English word in a language; other languages than these get it as it is.
 * @param {string} language
 * @param {string} english
 */
export const wordIn = (language, english) => WORDS[english][["hi", "mr"].indexOf(language.split("-")[0])] ?? english;
