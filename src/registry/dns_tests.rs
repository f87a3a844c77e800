//! Lookups against name servers on loopback.

use std::net::Ipv4Addr;

use hickory_resolver::config::NameServerConfig;
use hickory_resolver::proto::op::{Message, ResponseCode};
use hickory_resolver::proto::rr::{RData, Record};
use rstest::rstest;
use tokio::net::UdpSocket;

use super::*;

const HOST: &str = "registry.example.com";
/// Longer than any test, for the cases in which no server may be skipped for being slow.
const ENDLESS: Duration = Duration::from_secs(3600);

#[derive(Clone, Copy)]
enum Server {
    /// It has [`HOST`] at `127.0.0.N`, and no other name.
    Knows(u8),
    /// The same, but its answers are late.
    Slow(u8),
    Answers(ResponseCode),
    Silent,
}

use Server::{Answers, Knows, Silent, Slow};

async fn serve(socket: UdpSocket, server: Server) {
    let mut buffer = [0; 1500];
    while let Ok((length, client)) = socket.recv_from(&mut buffer).await {
        let mut message = Message::from_vec(&buffer[..length]).unwrap().into_response();
        let query = message.queries[0].clone();
        match server {
            Silent => continue,
            Answers(code) => message.metadata.response_code = code,
            _ if query.name().to_ascii().to_lowercase() != format!("{HOST}.") => {
                message.metadata.response_code = ResponseCode::NXDomain;
            }
            Knows(last) | Slow(last) if query.query_type() == RecordType::A => {
                let address = RData::A(Ipv4Addr::new(127, 0, 0, last).into());
                message.add_answer(Record::from_rdata(query.name().clone(), 60, address));
            }
            Knows(_) | Slow(_) => {}
        }
        if matches!(server, Slow(_)) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        socket.send_to(&message.to_vec().unwrap(), client).await.unwrap();
    }
}

/// Resolves [`HOST`] as a pod does: after three search domains.
async fn look_up(servers: &[Server], patience: Duration) -> Option<String> {
    let mut configs = Vec::new();
    for server in servers {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let mut config = NameServerConfig::udp(Ipv4Addr::LOCALHOST.into());
        config.connections[0].port = socket.local_addr().unwrap().port();
        configs.push(config);
        tokio::spawn(serve(socket, *server));
    }
    let search = ["shop.svc.cluster.local", "svc.cluster.local", "cluster.local"].map(name);
    let mut options = ResolverOpts::default();
    options.ndots = 5;
    options.timeout = ENDLESS;
    let host = name(HOST);
    let lookup = in_dns(&host, ResolverConfig::from_parts(None, search.to_vec(), configs), options, patience);
    let found = tokio::time::timeout(Duration::from_secs(30), lookup).await.expect("it waits for a silent server");
    Some(found.ok()?.iter().map(ToString::to_string).collect())
}

fn name(text: &str) -> Name {
    Name::from_str_relaxed(text).unwrap()
}

#[rstest]
#[case::second_is_silent(&[Knows(2), Silent], Some("127.0.0.2"))]
#[case::first_refuses(&[Answers(ResponseCode::Refused), Slow(3)], Some("127.0.0.3"))]
#[case::first_fails(&[Answers(ResponseCode::ServFail), Knows(3)], Some("127.0.0.3"))]
#[case::second_refuses(&[Slow(2), Answers(ResponseCode::Refused)], Some("127.0.0.2"))]
#[case::second_is_quicker(&[Slow(2), Knows(3)], Some("127.0.0.2"))]
#[case::first_says_that_it_does_not_exist(&[Answers(ResponseCode::NXDomain), Knows(3)], None)]
#[case::first_has_no_address(&[Answers(ResponseCode::NoError), Knows(3)], None)]
#[case::all_refuse(&[Answers(ResponseCode::Refused), Answers(ResponseCode::Refused)], None)]
#[tokio::test]
async fn name_servers_are_asked_in_order(#[case] servers: &[Server], #[case] expected: Option<&str>) {
    assert_eq!(look_up(servers, ENDLESS).await.as_deref(), expected);
}

#[rstest]
#[case::first(&[Silent, Knows(3)])]
#[case::first_two(&[Silent, Silent, Knows(3)])]
#[case::only_slow(&[Slow(3), Silent])]
#[tokio::test]
async fn silent_name_server_is_passed_over(#[case] servers: &[Server]) {
    assert_eq!(look_up(servers, Duration::from_millis(5)).await.as_deref(), Some("127.0.0.3"));
}

#[rstest]
#[case::few_dots("registry.kafka", 2, "registry.kafka.a. registry.kafka.b. registry.kafka.")]
#[case::enough_dots("registry.kafka", 1, "registry.kafka. registry.kafka.a. registry.kafka.b.")]
#[case::absolute("registry.kafka.", 5, "registry.kafka.")]
fn search_domains_are_tried_in_order(#[case] host: &str, #[case] ndots: usize, #[case] expected: &str) {
    let all = candidates(&name(host), &[name("a"), name("b")], ndots);
    assert_eq!(all.iter().map(Name::to_ascii).collect::<Vec<_>>().join(" "), expected);
}

#[rstest]
#[case::both_families("localhost", &["127.0.0.1", "::1"])]
#[case::alias_in_another_case("Registry.corp", &["127.0.0.2"])]
#[case::absent("registry", &[])]
fn hosts_file_answers_for_its_names(#[case] host: &str, #[case] expected: &[&str]) {
    let mut hosts = Hosts::default();
    hosts.read_hosts_conf("127.0.0.1 localhost\n::1 localhost\n127.0.0.2 other registry.corp\n".as_bytes()).unwrap();
    let found = in_hosts_file(&hosts, &name(host));
    assert_eq!(found.iter().map(ToString::to_string).collect::<Vec<_>>(), expected);
}
