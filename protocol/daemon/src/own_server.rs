//! Checks that a port belongs to the server of a data directory. Every command that takes a directory calls this before
//! it asks a port.
//!
//! Nothing that is stored in a directory can prove that, because an old disk or a copy has the same ports, keys and
//! ids as the server that replaced it. A directory's server is the process that holds its lock ([`OwnData`]). So this
//! looks which lock the process at the port has open. Where Linux hides that process, it is enough that the directory
//! is locked.

use std::{
    fs,
    net::SocketAddr,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use crate::{
    listener::{Listener, OpenFile},
    machine::{OwnData, RUNNING_FILE},
};

/// Why a command must not ask a port.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotOwnServer {
    /// No process has locked the directory. The caller adds how to start one.
    #[error("no server runs from {data}")]
    Stopped { data: PathBuf },
    #[error(
        "the server at {address} runs from {other} and not from {data}, so it was not asked. If you mean that server, give --data {other}"
    )]
    Another {
        data: PathBuf,
        address: SocketAddr,
        /// The other server's data directory, as that server sees it.
        other: PathBuf,
    },
}

/// Fails unless a connection to `address` can be taken to reach the server of `data`. That server may still be
/// starting, and not answer yet. Writes nothing, so `data` may be read-only.
pub fn check(data: &Path, address: SocketAddr) -> Result<(), NotOwnServer> {
    let real = data.canonicalize().unwrap_or_else(|_| data.to_owned());
    if let Some(listener) = Listener::at(address, noted_process(data)) {
        match listener.files().find(|file| file.path.ends_with(RUNNING_FILE)) {
            Some(lock) if is_lock_of(&real, &lock) => return Ok(()),
            Some(lock) => {
                return Err(NotOwnServer::Another {
                    data: data.to_owned(),
                    address,
                    other: lock.path.parent().unwrap_or(&lock.path).to_owned(),
                });
            }
            // A server goes on without its lock file if that was deleted or could not be opened.
            None if listener.files().any(|file| file.path.starts_with(&real)) => return Ok(()),
            None => {}
        }
    }
    if OwnData::is_taken(data) {
        Ok(())
    } else {
        Err(NotOwnServer::Stopped {
            data: data.to_owned(),
        })
    }
}

/// Returns the process id in the lock file. It is only a hint, because a copy has it too.
fn noted_process(data: &Path) -> Option<u32> {
    let text = fs::read_to_string(data.join(RUNNING_FILE)).ok()?;
    text.trim().parse().ok()
}

/// Compares the files themselves if it can, because a container sees the same directory under another path, and
/// another directory under the same path.
fn is_lock_of(data: &Path, lock: &OpenFile) -> bool {
    let own = data.join(RUNNING_FILE);
    match (fs::metadata(&own), fs::metadata(&lock.link)) {
        (Ok(own), Ok(held)) => (own.dev(), own.ino()) == (held.dev(), held.ino()),
        _ => lock.path == own,
    }
}

#[cfg(test)]
mod tests {
    use std::{
        fs::File,
        net::TcpListener,
        os::fd::OwnedFd,
        process::{Child, Command},
    };

    use super::*;

    /// A directory with the subdirectories `data` and `copy`, and a process that listens and holds the lock of `data`.
    struct Server {
        root: PathBuf,
        address: SocketAddr,
        process: Child,
    }

    impl Server {
        fn start(name: &str) -> Self {
            let root = std::env::temp_dir().join(format!("pariksha-{name}-{}", std::process::id()));
            for folder in ["data", "copy"] {
                fs::create_dir_all(root.join(folder)).unwrap();
            }
            let root = root.canonicalize().unwrap();
            let socket = TcpListener::bind("127.0.0.1:0").unwrap();
            let address = socket.local_addr().unwrap();
            let lock = File::create(root.join("data/running")).unwrap();
            lock.lock().unwrap();
            let mut sleep = Command::new("sleep");
            sleep.arg("600").stdin(OwnedFd::from(socket)).stdout(lock);
            let process = sleep.spawn().unwrap();
            for file in ["data/running", "copy/running"] {
                fs::write(root.join(file), process.id().to_string()).unwrap();
            }
            Self {
                root,
                address,
                process,
            }
        }

        fn check(&self, folder: &str) -> Result<(), NotOwnServer> {
            check(&self.root.join(folder), self.address)
        }

        fn is_refused_for(&self, folder: &str) -> bool {
            matches!(self.check(folder), Err(NotOwnServer::Another { other, .. }) if other == self.root.join("data"))
        }
    }

    impl Drop for Server {
        fn drop(&mut self) {
            self.process.kill().unwrap();
            self.process.wait().unwrap();
            fs::remove_dir_all(&self.root).unwrap();
        }
    }

    #[test]
    fn a_server_is_its_own_folders_and_not_a_copys() {
        let server = Server::start("own-server");
        std::os::unix::fs::symlink("data", server.root.join("link")).unwrap();
        assert_eq!((server.check("data"), server.check("link")), (Ok(()), Ok(())));
        for folder in ["copy", "mistyped", ""] {
            assert!(server.is_refused_for(folder), "{folder}");
        }
        // The copy's own server is starting, or listens at another port.
        let _own = OwnData::take(&server.root.join("copy"), "test").unwrap();
        assert!(server.is_refused_for("copy"));
    }

    #[test]
    fn a_server_whose_lock_file_was_deleted_is_still_asked() {
        let server = Server::start("deleted-lock");
        fs::remove_file(server.root.join("data/running")).unwrap();
        assert_eq!(server.check("data"), Ok(()));
        assert!(matches!(server.check("copy"), Err(NotOwnServer::Stopped { .. })));
    }

    #[test]
    fn the_lock_decides_if_no_process_is_seen_at_the_port() {
        let server = Server::start("unseen-server");
        let unseen = "127.0.0.1:0".parse().unwrap();
        assert_eq!(check(&server.root.join("data"), unseen), Ok(()));
        let data = server.root.join("copy");
        assert_eq!(check(&data, unseen), Err(NotOwnServer::Stopped { data }));
    }
}
