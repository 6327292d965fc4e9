//! Why a file could not be read as XML, where, and what to do.

/// An XML fault with its line number.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub struct XmlError {
    /// The line, counted from 1; 0 if the fault concerns the whole file.
    pub line: u32,
    /// What is wrong.
    pub fault: XmlFault,
}

/// Why a file cannot be parsed as XML.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum XmlFault {
    /// The file contains only white space.
    #[error("the file is empty; nothing to read")]
    Empty,
    /// The file is longer than [`super::Limits::bytes_max`].
    #[error("the file has {bytes} bytes, at most {max} are read; split it")]
    TooLarge {
        /// The file's size in bytes.
        bytes: usize,
        /// The limit, in bytes.
        max: usize,
    },
    /// Elements are nested deeper than [`super::Limits::depth_max`].
    #[error("more than {0} elements stand within each other; flatten the file")]
    TooDeep(usize),
    /// The file has more elements than [`super::Limits::elements_max`].
    #[error("the file has more than {0} elements; split it")]
    TooManyElements(usize),
    /// One element has more attributes than [`super::Limits::attributes_max`].
    #[error("the element has more than {0} attributes; remove some")]
    TooManyAttributes(usize),
    /// All elements together have more attributes than [`super::Limits::all_attributes_max`].
    #[error("the file has more than {0} attributes; split it")]
    TooManyAttributesInAll(usize),
    /// A name is longer than [`super::Limits::name_bytes_max`].
    #[error("a name is longer than {0} bytes; shorten it")]
    NameTooLong(usize),
    /// The DOCTYPE has an internal subset, with its own declarations.
    #[error(
        "the DOCTYPE declares entities or elements of its own, which are never read; remove the part in [ ]"
    )]
    OwnDeclarations,
    /// The named entity is unknown.
    #[error("the entity `&{0};` is not one of XML's own; write the character itself or its number (&#160;)")]
    UnknownEntity(String),
    /// The character with this code is not allowed in XML.
    #[error("the character with code {0} cannot stand in XML; remove it")]
    Character(u32),
    /// There is text, or a second root, outside the root element.
    #[error("{0} stands outside the root element; an XML file has one root element")]
    OutsideRoot(&'static str),
    /// The file ends inside the named element.
    #[error("the file ends inside `<{0}>`; it was cut off, or a closing tag is missing")]
    Unclosed(String),
    /// The named namespace prefix is not declared.
    #[error("the prefix `{0}` is not declared; add xmlns:{0}=\"…\" or remove the prefix")]
    UnknownPrefix(String),
    /// The file is not well-formed for any other reason.
    #[error("this is not well-formed XML ({0}); correct it")]
    Malformed(String),
}
