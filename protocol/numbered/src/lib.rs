//! `#[numbered]` is for enums that are stored or sent. The number beside a variant is its tag in the encoded bytes,
//! whatever the variant's position in the source.
//!
//! ```
//! #[numbered]
//! #[derive(Serialize, Deserialize)]
//! enum Answer {
//!     End = 1,
//!     Next { from: u32 } = 0,
//! }
//! ```
//!
//! serde tags variants by their position, so the macro reorders them by their numbers. A new variant takes the next
//! number. No number may be skipped or reused, because data that was once written must stay readable for ever.

use proc_macro::{Group, TokenStream, TokenTree};

/// Fixes the encoded tag of each variant of an enum. See the crate's documentation.
#[proc_macro_attribute]
pub fn numbered(_: TokenStream, item: TokenStream) -> TokenStream {
    by_number(item).unwrap_or_else(|fault| {
        let error = format!("compile_error!({fault:?});");
        error.parse().expect("a text in quotes is Rust")
    })
}

fn by_number(item: TokenStream) -> Result<TokenStream, String> {
    let mut item: Vec<TokenTree> = item.into_iter().collect();
    let Some(TokenTree::Group(body)) = item.pop() else {
        return Err("#[numbered] stands on an enum with variants".into());
    };
    // A derive above this attribute would already have seen the variants in their source order.
    if !item.iter().any(|token| token.to_string().starts_with("[derive")) {
        return Err("#[numbered] stands above #[derive(...)]".into());
    }
    let tokens: Vec<TokenTree> = body.stream().into_iter().collect();
    let variants = tokens.split(|token| is(token, ','));
    let mut variants = variants
        .filter(|variant| !variant.is_empty())
        .map(numbered_variant)
        .collect::<Result<Vec<_>, _>>()?;
    variants.sort_by_key(|(number, _)| *number);
    check(variants.iter().map(|(number, _)| *number))?;
    let comma: TokenStream = ",".parse().map_err(|_| "a comma is Rust")?;
    let variants = variants.into_iter().flat_map(|(_, variant)| {
        let variant = variant.iter().cloned();
        variant.chain(comma.clone())
    });
    item.push(Group::new(body.delimiter(), variants.collect()).into());
    Ok(item.into_iter().collect())
}

/// Splits a variant into its number and the tokens before the `=`.
fn numbered_variant(variant: &[TokenTree]) -> Result<(usize, &[TokenTree]), String> {
    if let [variant @ .., sign, TokenTree::Literal(number)] = variant
        && is(sign, '=')
        && let Ok(number) = number.to_string().parse()
    {
        return Ok((number, variant));
    }
    Err("each variant has its number behind it: `Name = 0`".into())
}

fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

/// Checks that the sorted `numbers` run from 0 without gaps or duplicates.
fn check(numbers: impl Iterator<Item = usize>) -> Result<(), String> {
    for (expected, number) in numbers.enumerate() {
        if number < expected {
            return Err(format!("two variants have the number {number}"));
        }
        if number > expected {
            return Err(format!("no variant has the number {expected}"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::check;

    #[test]
    fn a_number_that_is_missing_or_stands_twice_is_refused() {
        assert_eq!(check([0, 1, 2].into_iter()), Ok(()));
        assert_eq!(
            check([0, 1, 1, 2].into_iter()),
            Err("two variants have the number 1".into())
        );
        assert_eq!(
            check([0, 2].into_iter()),
            Err("no variant has the number 1".into())
        );
    }
}
