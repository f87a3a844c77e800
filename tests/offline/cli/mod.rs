//! The command line, run as a program. These tests need no tool other than git.

mod repository;

mod action;
mod audit;
mod check;
mod compare;
mod defaults;
mod explain;
mod export;
mod generate;
mod generate_consumers;
mod generated_output;
mod init;
mod parts;
mod readme;
mod recipes;
mod surface;
mod tables;
mod usage;
