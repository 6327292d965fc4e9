//! The cluster as its engineer runs it: nodes and coordinators, the CA, upgrades, and the commands on a coordinator's own machine.

mod ca;
mod host;
mod members;
mod upgrade;
mod venue_nodes;
