//! The cluster's secrets: the cluster key, and the CA, paper keys, signing keys and backups that are encrypted under
//! it.

pub mod account_secrets;
pub mod authority;
pub mod backup_file;
pub mod cluster_key;
pub mod evidence;
pub mod lan_authority;
pub mod own_certificates;
pub mod paper_key;
