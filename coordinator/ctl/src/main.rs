//! `parikshactl`, the operators' command line. Everything is in the library.

fn main() -> std::process::ExitCode {
    ctl::main_from(std::env::args_os(), page::plain)
}
