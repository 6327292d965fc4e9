// What the stories of a class test share: its Word paper, its slips, and its results.
import { path, workbook } from "./system.mjs";

/** Written by `write_class_paper`. */
export const PAPER = path("geography.docx");
export const CREATE = "Create it and show the slips";

/** Checks the form, and gives the key that the paper lacks. */
export async function checkAndSettle(officer) {
  await officer.press("Check names and paper");
  await officer.press("Raigad", ".keys");
  await officer.sees("No doubt is left");
}

/** The candidates' slips on the open page. */
export const slipsOf = ({ page }) => page.locator(".slip").evaluateAll((all) => all.map((slip) => {
  const [address, number, code] = [...slip.querySelectorAll("dd")].map((value) => value.textContent);
  return { name: slip.querySelector("bdi").textContent, address, candidate: Number(number), code };
}));

/** Downloads the workbook, and gives each row by its candidate number. */
export async function resultsOf(officer) {
  const rows = workbook(await officer.download("Download the workbook"));
  return new Map(rows.filter((row) => "Candidate number" in row).map((row) => [Number(row["Candidate number"]), row]));
}
