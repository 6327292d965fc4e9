// A page for each person. All that stands on it comes as data: no name and no instruction is read as markup.
#let batch = json("batch.json")
#let words = batch.words
// Cards are printed and copied in black and white, so there is no colour.
#let grey = luma(70)
#let rule = 0.5pt + luma(150)

#set document(title: batch.title)
#set text(
  font: batch.fonts.map(font => if font.covers == none { font.name } else {
    (name: font.name, covers: regex(font.covers))
  }),
  lang: batch.language,
  size: 10pt,
  hyphenate: false,
  // The same in every font, so that Latin and Devanagari values side by side share a baseline.
  top-edge: 0.74em,
)
#set par(leading: 0.7em, spacing: 0.7em)
#set block(spacing: 0pt)

// Devanagari looks smaller than Latin of the same size.
#let small = if batch.language == "en" { 8.5pt } else { 9.5pt }
#let label(value) = text(size: small, fill: grey, value)
#let bold(size, value) = text(size: size, weight: "bold", value)
// Long texts are set smaller.
#let sized(value, large, small, letters) = bold(if value.clusters().len() > letters { small } else { large }, value)
// The letter before a break within a word is not counted to its line's width: room for it.
#let hanging(body) = pad(right: 14pt, body)

#let (width, height) = (174mm, 257mm)
#set page(
  paper: "a4",
  margin: (x: 18mm, top: 11mm, bottom: 29mm),
  footer-descent: 9mm,
  footer: grid(
    columns: (1fr, 1fr),
    column-gutter: 24mm,
    inset: (top: 2mm),
    stroke: (top: 0.5pt),
    label(words.candidate_signs), label(words.invigilator_signs),
  ),
)

// Facts side by side, each under its label.
#let across(facts, columns, value) = grid(
  columns: columns,
  column-gutter: 4mm,
  row-gutter: 3mm,
  ..facts.map(fact => stack(spacing: 2.2mm, label(fact.label), value(fact.value))),
)

// A longer address has smaller modules, which a cheap camera must still read.
#let qr(it, side) = image(bytes(it.qr), format: "svg", width: if it.url.len() > 80 { 46mm } else { side }, alt: it.url)
#let address(fact) = stack(spacing: 2.2mm, label(fact.label), hanging(sized(fact.value, 10pt, 8.5pt, 44)))

#let head(it) = block(
  width: 100%,
  inset: (bottom: 3mm),
  stroke: (bottom: 1.2pt),
  grid(
    columns: (1fr, auto),
    align: horizon,
    hanging(sized(it.board, 15pt, 12pt, 48)),
    block(fill: black, radius: 1mm, inset: (x: 4mm, y: 3mm), text(fill: white, bold(12pt, it.heading))),
  ),
)

#let photo(it) = block(width: 30mm, height: 38mm, stroke: rule, if it.number.value in batch.photos {
  image(it.number.value, format: "jpg", width: 100%, height: 100%, fit: "contain", alt: it.name.value)
} else {
  align(center + horizon, pad(2mm, label(it.paste_photo)))
})
#let beside-photo(it, body) = if batch.photos == none { body } else {
  grid(columns: (auto, 1fr), column-gutter: 4mm, photo(it), body)
}

#let person(it, codes) = {
  let name = stack(spacing: 3mm, label(it.name.label), hanging(sized(it.name.value, 17pt, 13pt, 32)))
  let identity = if it.identity.len() > 0 { across(it.identity, (1fr, 1fr), value => bold(11pt, value)) }
  let secret = block(
    width: 100%,
    stroke: 1pt,
    radius: 1.5mm,
    inset: 3mm,
    across((it.number, it.access_code), (1fr, auto), value => text(tracking: 0.04em, bold(if batch.photos == none { 15pt } else { 12pt }, value))),
  )
  let own = (name, identity, secret).filter(part => part != none)
  if codes.len() == 1 {
    grid(
      columns: (1fr, auto),
      column-gutter: 2mm,
      align: (top, horizon),
      beside-photo(it, stack(spacing: 4mm, ..own, address(it.sign_ins.first()))), qr(codes.first(), 36mm),
    )
  } else {
    let each = it.sign_ins.zip(codes).map(((fact, code)) => grid(
      columns: (auto, 1fr),
      align: horizon,
      qr(code, 26mm), address(fact),
    ))
    beside-photo(it, stack(spacing: 4mm, ..own))
    block(above: 2mm, grid(columns: (1fr, 1fr), ..each))
  }
}

#let exam(it) = {
  let title = grid(
    columns: (1fr, auto),
    align: horizon,
    hanging(sized(it.title, 12pt, 10pt, 50)), bold(11pt, it.date.value),
  )
  let rows = ()
  if it.times.len() > 0 {
    let times = across(it.times, (1fr,) * 4, value => sized(value, 13pt, 10pt, 14))
    rows.push(stack(spacing: 2.8mm, times, text(size: small, it.note)))
  }
  if it.venue.len() > 0 {
    let cells = it.venue.enumerate().map(((index, fact)) => (
      label(fact.label),
      hanging(if index == 0 { bold(10pt, fact.value) } else { text(size: 9.5pt, fact.value) }),
    ))
    rows.push(grid(columns: (auto, 1fr), column-gutter: 4mm, row-gutter: 2.8mm, ..cells.flatten()))
  }
  if it.details.len() > 0 {
    rows.push(across(it.details, (1fr,) * 4, value => sized(value, 11pt, 9pt, 18)))
  }
  block(
    above: 3.5mm,
    grid(
      columns: 1fr,
      inset: (x: 3mm, y: 2.2mm),
      fill: (_, row) => if row == 0 { luma(232) },
      stroke: (_, row) => (x: 0.7pt, top: if row == 0 { 0.7pt } else { rule }, bottom: if row == rows.len() { 0.7pt } else { rule }),
      title,
      ..rows,
    ),
  )
}

#let instructions = {
  block(above: 4mm, below: 2.5mm, bold(10.5pt, words.instructions_title))
  hanging(text(size: small + 0.3pt, enum(spacing: 0.8em, ..batch.instructions.map(line => [#line]))))
}

#let contact(keep, facts, privacy) = {
  let parts = ()
  if keep != "" { parts.push(bold(9pt, keep)) }
  let cells = facts.map(fact => stack(spacing: 1.8mm, label(fact.label), sized(fact.value, 9.5pt, 8pt, 40)))
  if facts.len() > 0 { parts.push(grid(columns: (1fr, 1fr), column-gutter: 4mm, row-gutter: 2.5mm, ..cells)) }
  if parts.len() > 0 {
    block(above: 3.5mm, width: 100%, stroke: 1pt, radius: 1.5mm, inset: (x: 3mm, y: 2.5mm), stack(spacing: 3mm, ..parts))
  }
  if privacy != none {
    set text(dir: rtl) if privacy.value.starts-with(regex("\\p{Arabic}"))
    block(above: 3mm, width: 100%, hanging(text(size: small - 1.5pt)[*#privacy.label:* #privacy.value]))
  }
}

#let card((text: it, codes)) = {
  head(it)
  block(above: 4.5mm, person(it, codes))
  it.exams.map(exam).join()
  block(above: 2.5mm, label(it.zone))
  instructions
  contact(it.keep, it.contact, it.privacy)
}

// A card that is too long is set wider and then shrunk. One that would no longer be legible runs over, and is refused for that.
#let fitted(body) = context {
  let wide(factor) = block(width: width / factor, body)
  let factor = (100%, 92%, 84%, 76%, 68%, 60%).map(ratio => ratio / 100%).find(factor => (
    measure(wide(factor)).height * factor <= height
  ))
  if factor == none { body } else {
    // The outer block gives the card room before it is shrunk, so that it is not broken over two pages.
    place(top + left, scale(factor * 100%, origin: top + left, block(width: width / factor, height: height / factor + 1mm, body)))
  }
}

#for (index, it) in batch.cards.enumerate() {
  if index > 0 { pagebreak() }
  if batch.is_fitted { fitted(card(it)) } else { card(it) }
}
