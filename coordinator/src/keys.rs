//! The cluster's secrets in use: the cluster key, and the CA, paper keys, signing keys and backups that are encrypted under it.

pub(crate) mod account_secrets;
pub(crate) mod authority;
pub(crate) mod backup_file;
pub(crate) mod cluster_key;
pub(crate) mod evidence;
pub(crate) mod own_certificates;
pub(crate) mod paper_key;
