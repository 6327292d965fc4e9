// What this device keeps of an attempt besides its answers. Types only.

/**
 * @typedef {object} AttemptRecord
 * @property {number} candidate
 * @property {number} sitting
 * @property {string} [name] the candidate's, for whoever finds at this device what was not sent
 * @property {string} [roll]
 * @property {any} epoch the stay of this device: {number, device}; null before the first start
 * @property {Record<string, string>} tokens one for each stay that may still be needed
 * @property {string} [proof] the token of the present stay once no node takes it any more: it still proves the device
 * @property {string | null} [begin] drawn for a start without a token, and sent until that is answered: 32 hexadecimal digits
 * @property {number} [started]
 * @property {number} [deadline] district time, as the node in use knows it
 * @property {number} [latestDeadline] the latest that any node told
 * @property {number} [provedDeadline] the one that the present token tells
 * @property {{ms: number, until: number}} [extended] what was added last, and until when that is told, in district time
 * @property {any} [paper]
 * @property {any[]} [order]
 * @property {number[]} [shownOrder] the items as the candidate meets them
 * @property {string} [key] opens the sealed paper
 * @property {string} [fileKey] seals the answers file
 * @property {number} [nodeNext] the seq that the node expects next
 * @property {number} [unheardSince] where another device had the attempt before: what it was given since this district time may be on it alone
 * @property {string | null} [withdrawn] why the paper was withdrawn
 * @property {import("../lobby/rules.js").Board} [board] what the board has changed, and its notices
 * @property {number[]} [noticesRead] the ids of those that the candidate has confirmed
 * @property {string | null} [submission] the submission's identity, 32 hexadecimal digits
 * @property {number | null} [sealedAt] when the candidate confirmed the submission, in district time; 0 where that was unknown
 * @property {any} [submitted] the node's receipt
 * @property {import("../exam/total.js").Total} [total] what a node told last of the provisional total
 * @property {number[]} seen
 * @property {number} position
 * @property {number | null} [lastItem] what was answered last at another device, until this one stands there
 * @property {"item" | "review" | "receipt"} view
 * @property {string} [language] what the candidate chose for all questions
 * @property {Record<string, string>} [views] in which language an item is shown
 * @property {Record<string, import("../question/ask.js").Draft>} [drafts] what stands in the fields of items and cannot be an answer
 * @property {import("../exam/undo.js").Taken | null} [taken] what was taken away from the item that is shown
 * @property {{at: number, wall: number}} [kept] when this was written: in district time, and by the device's own clock
 * @property {string} [title]
 * @property {number} [left] how often the page was out of view
 * @property {any} [sealed] where the sealed paper is
 */
export {};
