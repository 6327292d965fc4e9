// What candidates are told before the exam, in one hall whose own exam is in Mumbai alone. Settings: see hall.mjs.
import "./lobby_lines.mjs";
import "./second_node.mjs";
import "./changes.mjs";
