//! The registry client against the fake registry and against real ones, and the fake against recordings of real ones.

mod apicurio;
mod calls;
mod faults;
mod flavours;
mod levels;
mod one_shot;
mod recordings;
mod redpanda;
mod refusals;
mod sessions;
mod support;
mod unknown_answers;
