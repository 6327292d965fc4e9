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
 * @typedef {{telephone: string, email: string, privacy: Record<string, string>}} Contact
 * @typedef {{exam: string, title: string, publications: Heading[], next_at: number | null}} ExamView
 * @typedef {{
 *   name: string, contact: Contact, key: string, notices: Notice[], exam_servers?: Record<string, string[]>, exams: ExamView[], has_tests?: boolean,
 * }} BoardView
 * @typedef {Partial<Record<Status, number>>} Counts
 * @typedef {{group: string, pass: string, max: string, needed: string}} PassMark
 * @typedef {{
 *   title: string, heading: Heading, root: string, candidates: number, counts: Counts, districts: Record<string, Counts>,
 *   pass_marks: PassMark[], qualified_by_award: number | null, papers: string[], shifts: Shift[],
 * }} PublicationView
 * @typedef {{mean: OutOf, passed: number | null}} GroupMarks
 * @typedef {{title: string, allotted: number, sat: number, counted: number, before: GroupMarks | null, after: GroupMarks | null}} Shift
 */

/**
 * @typedef {{response: ItemResponse, up_to?: string, percent?: string}} RightAnswer
 * @typedef {{item: number, status: "counts" | "dropped" | "bonus", cancellation?: "spread" | "attempted", worth: string,
 *   right: RightAnswer[], is_marked_by_hand: boolean}} KeyView
 * @typedef {"right" | "wrong" | "partial" | "omitted" | "review" | "dropped" | "bonus" | "unmarked"} Verdict
 * @typedef {{
 *   key: KeyView, answers: (ItemResponse | null)[], verdict: Verdict, marks: string, change: {key: KeyView, marks: string} | null,
 *   explanation?: Record<string, string>, explanation_body?: import("../../../../node/web/js/question/paper.js").Flow,
 * }} MyQuestion
 * @typedef {{name: string, titles: Record<string, string>, marks: OutOf, missed: string | null}} MySection
 * @typedef {{publication: number, paper: string, order: Place[], questions: MyQuestion[], marks: OutOf | null, sections: MySection[]}} MySheet
 */

/**
 * @typedef {{number: number, name: string, mothers_name: string, application: string, roll: string, category: string, has_disability: boolean, medium: string}} Person
 * @typedef {{
 *   raw: OutOf, equated: OutOf | null, awarded: string | null, counted: OutOf, needed: string | null, sections: MySection[],
 *   rank: number | null, ranked: number | null, percentile: string | null, topics?: {name: string, marks: OutOf, questions: number}[],
 *   has_hidden_parts?: boolean,
 * }} MyMarks
 * @typedef {"stands" | "suspended" | "cancelled"} CertificateStatus
 * @typedef {{
 *   publication: Heading, status: Status, reason: string, marks: MyMarks | null, before: {stage: Stage, marks: OutOf} | null,
 *   certificate: CertificateStatus | null, is_incomplete?: boolean, needs_reprint?: boolean, is_rescored?: boolean, revisions: Revision[],
 *   is_being_checked?: boolean,
 * }} MyResult
 * @typedef {{blake3: string, kind: "pdf" | "jpeg" | "png", bytes: number}} PromisedFile
 * @typedef {{
 *   slip: string, publication: number, paper: string | null, item: number, ground: string, proposed: ItemResponse | null, text: string,
 *   evidence: {id: string, kind: "pdf" | "jpeg" | "png", bytes: number} | null, awaited: PromisedFile | null, at: number,
 *   answer: {text: string, is_accepted: boolean} | null,
 * }} MyObjection
 * @typedef {{
 *   exam: string, title: string, person: Person, publication: Heading, result: MyResult | null, has_sheet: boolean, cancellation: string,
 *   objecting: "open" | "elsewhere" | "closed", objections: MyObjection[], objections_url: string | null, may_lack_others?: boolean,
 *   takes_sheet_objections: boolean, ended_early: {stage: Stage, announced: number, ended_at: number} | null,
 *   hold: {status: Status, reason: string} | null, orders: OwnOrder[], is_test?: boolean, is_marks_only?: boolean,
 *   hides_ranks?: boolean, completion?: Pick<CompletionCheck, "status" | "title">,
 * }} MyExam
 */

/**
 * @template Value
 * @typedef {{was: Value, is: Value, causes: string[]}} Change
 */

/**
 * @typedef {{
 *   status?: Change<Status>, marks?: Change<OutOf>, raw?: Change<OutOf>, awarded?: Change<string>, needed?: Change<string | null>,
 *   category?: Change<string>, disability?: Change<boolean>, name?: Change<string>,
 * }} Changes
 * @typedef {{publication: number, stage: Stage, live_at: number, changes: Changes}} Revision
 * @typedef {{at: number, reason: string}} Approval
 * @typedef {{number: number, effect: {annul?: number[], award?: string}, given: Approval, revoked: Approval | null}} OwnOrder
 */

/**
 * @typedef {{
 *   status: CertificateStatus, name: string, former_names: string[], mothers_name: string, board: string, title: string, marks: OutOf | null,
 *   publication: Heading, root: string, particulars: Particulars | null, declared_at: number | null, changed_at: number | null,
 *   earlier: EarlierCertificate[], lists: {stage: Stage, live_at: number, root: string}[], checked_at: number, offsets: string,
 * }} CertificateCheck
 * @typedef {{elective: string, sections: {name: string, titles: Record<string, string>}[]}} Subject
 * @typedef {{
 *   board: string, title: string, person: Person, date_of_birth: string, subjects: Subject[], exam_day: number | null,
 *   marks: OutOf | null, awarded: string | null, is_normalised: boolean,
 * }} Particulars
 * @typedef {{until: number, particulars: Particulars}} EarlierCertificate
 * @typedef {{particulars: Particulars, result: MyResult, at: number}} MyStatement
 * @typedef {{number: string, check_code: string, portal_url: string, qr: string[], check: CertificateCheck, person: Person}} MyCertificate
 * @typedef {{
 *   status: "completed" | "withdrawn", name: string, former_names: string[], id: string, programme: string, title: string, hours: number,
 *   issued_at: number, withdrawn_at: number | null, checked_at: number, offsets: string,
 * }} CompletionCheck
 * @typedef {{number: string, check_code: string, portal_url: string, qr: string[], check: CompletionCheck}} MyCompletion
 */
