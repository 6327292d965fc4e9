// The declared list, worked out from what the test planned and answered. It reads nothing that the product made, and calculates with whole
// numbers only. Every question is worth one mark, and nothing is taken off.
//
// person       { number, category, disability, medium, born, attempts: [{ paper, answers }] }; an answer is an option's place, from 1
// paper        { questions: [{ section, key }], corrections: [{ item, medium, dropped | bonus | also }] }
// rules        { pass, relaxed: [{ pass, categories, disability }], rounding, section }; ties go by that section, then to the older
// orders       a Map from a number to "withheld" or "disqualified"

function score({ paper, answers }, medium) {
  const [whole, sections] = [{ total: 0, max: 0 }, {}];
  for (const [index, { section, key }] of paper.questions.entries()) {
    const { dropped, bonus, also } = paper.corrections.find((one) => one.item === index + 1 && one.medium === medium) ?? {};
    if (dropped) continue;
    const isRight = bonus || (index < answers.length && [key, also].includes(answers[index]));
    for (const sum of [whole, (sections[section] ??= { total: 0, max: 0 })]) {
      sum.max += 1;
      sum.total += isRight ? 1 : 0;
    }
  }
  return { ...whole, sections };
}

/** In hundredths of a mark. */
function needed({ pass, relaxed, rounding }, { category, disability }, max) {
  const own = relaxed.filter((rule) => rule.categories.includes(category) || (rule.disability && disability));
  const exact = Math.min(pass, ...own.map((rule) => rule.pass)) * max;
  return { exact, "marks-down": exact - (exact % 100) }[rounding];
}

const byShare = (one, other) => one.total * other.max - other.total * one.max;

/** Gives the cells of each row, by the names of their columns. */
export function reckon(people, rules, orders) {
  const names = [...new Set(people.flatMap(({ attempts }) => attempts.flatMap(({ paper }) => paper.questions.map(({ section }) => section))))];
  // A resit replaces the first attempt. The withheld keep their places, and the disqualified have none.
  const counted = people.filter(({ number, attempts }) => attempts.length > 0 && orders.get(number) !== "disqualified");
  const ranked = counted.map((person) => ({ person, ...score(person.attempts.at(-1), person.medium) }));
  const lead = (one, other) =>
    byShare(one, other) || byShare(one.sections[rules.section], other.sections[rules.section]) || other.person.born.localeCompare(one.person.born);
  return people.map((person) => {
    const own = ranked.find((one) => one.person === person);
    const cells = { number: person.number, total: "", max: "", needed: "", status: orders.get(person.number) ?? "absent", rank: "" };
    for (const name of names) cells[name] = "";
    if (own && !orders.has(person.number)) {
      const hundredths = needed(rules, person, own.max);
      const [status, rank] = [100 * own.total >= hundredths ? "qualified" : "not-qualified", 1 + ranked.filter((other) => lead(other, own) > 0).length];
      Object.assign(cells, { total: own.total, max: own.max, needed: hundredths / 100, status, rank });
      for (const name of names) cells[name] = own.sections[name].total;
    }
    return Object.fromEntries(Object.entries(cells).map(([name, value]) => [name, String(value)]));
  });
}
