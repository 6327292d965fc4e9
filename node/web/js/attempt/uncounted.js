// Answers that the district refused. Their attempt stays on this device until somebody says that the invigilator knows of them: a node
// of an older version may not have recorded them.

/**
 * The refused answers of which nobody has said so yet.
 * @param {Iterable<import("./outbox.js").Answer>} answers
 */
export const unreported = (answers) => [...answers].filter(({ problem, isReported }) => problem && !isReported);

/**
 * The invigilator knows. A disk that fails keeps nobody here.
 * @param {Pick<import("./attempt.js").Attempt, "storage" | "key">} attempt
 */
export async function noteReported({ storage, key }) {
  const answers = unreported(await storage.answers(key)).map((answer) => ({ ...answer, isReported: true }));
  if (answers.length > 0) await storage.change(key, { answers }).catch((error) => console.error(error));
}
