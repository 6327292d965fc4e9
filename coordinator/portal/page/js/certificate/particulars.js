// The lines that a certificate, its check, the recruiter's report and the statement of marks share. They come from this one list, so
// the check cannot lack a line of the paper. Pure.
import { INDIAS_OFFSETS } from "../../../../../node/web/js/zone.js";
import { languageName } from "../../../../../node/web/js/question/languages.js";
import { dayOf, marksOf } from "../format.js";
import { numbersOf } from "../pieces.js";

/**
 * @import {CertificateCheck, CompletionCheck, Particulars, Subject} from "../api.js"
 *
 * @typedef {Pick<import("../view.js").View, "say" | "language">} Speaker
 *
 * A label with its value. The value is empty where the line does not apply, so all lists of one kind have the same labels.
 * @typedef {[string, string]} Line
 */

/**
 * The names of an elective's sections may be as vague as "Language I", so its own name follows them.
 * @param {Subject} subject
 * @param {string} language
 */
function subjectName({ elective, sections }, language) {
  const titles = sections.map(({ name, titles: all }) => all[language] ?? name).join(", ");
  if (titles === "") return elective;
  return titles.toLowerCase() === elective.toLowerCase() ? titles : `${titles} (${elective})`;
}

/**
 * Who sat what and when, without the name and the exam's title.
 * @param {Speaker} speaker
 * @param {Particulars} particulars
 * @returns {Line[]}
 */
export function personLines({ say, language }, { person, date_of_birth: birth, subjects, exam_day: day }) {
  // Both are dates, not instants. The exam's comes as midnight in India, where midnight in UTC is on the same day.
  const born = Date.parse(birth);
  return [
    [say("person.mother"), person.mothers_name], [say("certificate.born"), Number.isNaN(born) ? birth : dayOf(born, language, INDIAS_OFFSETS)],
    ...numbersOf(say, person),
    [say("person.category"), person.category], [say("person.disability"), person.has_disability ? say("person.yes") : ""],
    [say("certificate.subject"), subjects.map((each) => subjectName(each, language)).join("; ")],
    [say("medium"), person.medium && languageName(person.medium, language)],
    [say("certificate.examDay"), day === null ? "" : dayOf(day, language, INDIAS_OFFSETS)],
  ];
}

/**
 * @param {Speaker} speaker
 * @param {Particulars} particulars
 * @returns {Line[]}
 */
export function marksLines({ say }, { marks, awarded, is_normalised: isNormalised }) {
  const total = marks ? `${marksOf(marks.total)} / ${marks.max}` : "";
  return [[say("check.marks"), isNormalised ? say("certificate.normalised", { marks: total }) : total], [say("certificate.awarded"), awarded ?? ""]];
}

/**
 * @param {Speaker} speaker
 * @param {CertificateCheck} check
 * @returns {Line[]}
 */
export const dateLines = ({ say, language }, { status, declared_at: declared, changed_at: changed, offsets }) => [
  [say("certificate.declared"), declared === null ? "" : dayOf(declared, language, offsets)],
  [say("certificate.revised"), status === "stands" && changed !== null ? dayOf(changed, language, offsets) : ""],
];

/**
 * Every line that a revised result can change.
 * @param {Speaker} speaker
 * @param {Particulars} particulars
 * @returns {Line[]}
 */
export const allLines = (speaker, particulars) => [
  [speaker.say("person.name"), particulars.person.name], [speaker.say("person.exam"), particulars.title],
  ...personLines(speaker, particulars), ...marksLines(speaker, particulars), [speaker.say("check.board"), particulars.board],
];

/**
 * What a certificate of completion prints below its title.
 * @param {Speaker} speaker
 * @param {CompletionCheck} check
 * @returns {Line[]}
 */
export const completionPaperLines = ({ say, language }, { id, hours, issued_at: issued, offsets }) =>
  [[say("completion.hours"), String(hours)], [say("completion.id"), id], [say("completion.issued"), dayOf(issued, language, offsets)]];

/**
 * Every line of the check of a certificate of completion.
 * @param {Speaker} speaker
 * @param {CompletionCheck} check
 * @returns {Line[]}
 */
export function completionLines(speaker, check) {
  const { say, language } = speaker;
  return [
    [say("person.name"), check.name], [say("completion.formerNames"), check.former_names.join("; ")],
    [say("completion.programme"), check.programme], [say("completion.subject"), check.title], ...completionPaperLines(speaker, check),
    [say("completion.withdrawnOn"), check.withdrawn_at === null ? "" : dayOf(check.withdrawn_at, language)],
  ];
}

/**
 * The lines in which an earlier paper differs from today's.
 * @param {Speaker} speaker
 * @param {Particulars} earlier
 * @param {Particulars} current
 */
export function differences(speaker, earlier, current) {
  const today = allLines(speaker, current);
  return allLines(speaker, earlier).map(([label, was], at) => ({ label, was, is: today[at][1] })).filter(({ was, is }) => was !== is);
}
