// The shapes of the portal's replies. Types only: no browser ever loads this file. What they mean stands in
// coordinator/portal/src/api.rs.

/**
 * @import {Place} from "../../../../node/web/js/question/paper.js"
 * @import {ItemResponse} from "../../../../node/web/js/question/response.js"
 */

/**
 * @typedef {"provisional" | "interim" | "final" | "correction"} Stage
 * @typedef {"qualified" | "not-qualified" | "scored" | "absent" | "not-received" | "cancelled" | "withheld" | "disqualified"} Status
 * @typedef {{total: string, max: string}} OutOf
 * @typedef {{number: number, stage: Stage, note: string, live_at: number, objections_until: number | null}} Heading
 * @typedef {{at: number, text: Record<string, string>}} Notice
 * @typedef {{exam: string, title: string, publications: Heading[], next_at: number | null}} ExamView
 * @typedef {{name: string, key: string, notices: Notice[], exams: ExamView[]}} BoardView
 * @typedef {Partial<Record<Status, number>>} Counts
 * @typedef {{group: string, pass: string, max: string, needed: string}} PassMark
 * @typedef {{
 *   title: string, heading: Heading, root: string, candidates: number, counts: Counts, districts: Record<string, Counts>,
 *   pass_marks: PassMark[], papers: string[],
 * }} PublicationView
 */

/**
 * @typedef {{response: ItemResponse, up_to?: string, percent?: string}} RightAnswer
 * @typedef {{item: number, status: "counts" | "dropped" | "bonus", worth: string, right: RightAnswer[], is_marked_by_hand: boolean}} KeyView
 * @typedef {"right" | "wrong" | "partial" | "omitted" | "review" | "dropped" | "bonus" | "unmarked"} Verdict
 * @typedef {{
 *   key: KeyView, answers: (ItemResponse | null)[], verdict: Verdict, marks: string, change: {key: KeyView, marks: string} | null,
 * }} MyQuestion
 * @typedef {{name: string, titles: Record<string, string>, marks: OutOf, missed: string | null}} MySection
 * @typedef {{publication: number, paper: string, order: Place[], questions: MyQuestion[], marks: OutOf, sections: MySection[]}} MySheet
 */

/**
 * @typedef {{number: number, name: string, mothers_name: string, application: string, roll: string, category: string, has_disability: boolean, medium: string}} Person
 * @typedef {{raw: OutOf, equated: OutOf | null, needed: string | null, sections: MySection[], rank: number, percentile: string}} MyMarks
 * @typedef {"stands" | "suspended" | "cancelled"} CertificateStatus
 * @typedef {{
 *   publication: Heading, status: Status, reason: string, marks: MyMarks | null, before: {stage: Stage, marks: OutOf} | null,
 *   certificate: CertificateStatus | null, is_incomplete?: boolean,
 * }} MyResult
 * @typedef {{
 *   slip: string, publication: number, paper: string | null, item: number, ground: string, proposed: ItemResponse | null, text: string,
 *   evidence: {id: string, kind: "pdf" | "jpeg" | "png", bytes: number} | null, at: number,
 *   answer: {text: string, is_accepted: boolean} | null,
 * }} MyObjection
 * @typedef {{
 *   exam: string, title: string, person: Person, publication: Heading, result: MyResult | null, has_sheet: boolean, cancellation: string,
 *   objecting: "open" | "elsewhere" | "closed", objections: MyObjection[], objections_url: string | null,
 * }} MyExam
 */

/**
 * @typedef {{
 *   status: CertificateStatus, name: string, former_names: string[], mothers_name: string, board: string, title: string, marks: OutOf | null,
 *   publication: Heading, root: string,
 * }} CertificateCheck
 * @typedef {{number: string, check_code: string, portal_url: string, qr: string[], check: CertificateCheck, person: Person}} MyCertificate
 */
