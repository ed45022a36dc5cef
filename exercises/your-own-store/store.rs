// An empty store to start from. To run it by hand: PORT=7070 sh start.sh
#![allow(unused_variables)] // until you use them
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};

type Answer = (u16, Option<u64>, Vec<u8>); // status, version (if any), value

fn answer(method: &str, path: &str, headers: &[(String, String)], value: &[u8]) -> Answer {
    match method {
        "GET" => (404, None, vec![]), // path is /kv/seats
        _ => (501, None, vec![]),     // not written yet
    }
}

/// Reports whether two hexadecimal digits follow each percent sign, which they don't in /kv/100%.
fn is_well_escaped(path: &str) -> bool {
    let is_byte = |digits: &str| digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    path.split('%').skip(1).all(|rest| rest.get(..2).map_or(false, is_byte))
}

/// Reads one request and returns its answer, or None if it cannot be read.
fn read_and_answer(conn: &TcpStream) -> Option<Answer> {
    let mut input = BufReader::new(conn);
    let (mut first, mut headers, mut length) = (String::new(), vec![], 0);
    input.read_line(&mut first).ok()?;
    for line in input.by_ref().lines() {
        let line = line.ok()?;
        let (name, text) = match line.split_once(':') {
            Some(header) => header,
            None => break,
        };
        let (name, text) = (name.to_lowercase(), text.trim().to_string());
        if name == "content-length" {
            length = text.parse().ok()?;
        }
        headers.push((name, text)); // names are in lower case
    }
    let mut value = vec![]; // it grows with what arrives, whatever the header claims
    input.take(length).read_to_end(&mut value).ok()?;

    let mut words = first.split(' ');
    let (method, path) = (words.next()?, words.next()?);
    let is_readable = value.len() as u64 == length && is_well_escaped(path);
    is_readable.then(|| answer(method, path, &headers, &value))
}

/// Answers one request, and closes the connection.
fn serve(mut conn: TcpStream) -> io::Result<()> {
    let (status, version, body) = read_and_answer(&conn).unwrap_or((400, None, vec![]));
    write!(conn, "HTTP/1.1 {status} \r\nConnection: close\r\n")?;
    if let Some(version) = version {
        write!(conn, "ETag: \"{version}\"\r\n")?;
    }
    if status != 204 {
        write!(conn, "Content-Length: {}\r\n", body.len())?;
    }
    conn.write_all(&[b"\r\n", &body[..]].concat())
}

fn main() {
    let port = std::env::var("PORT").expect("PORT");
    let listener = TcpListener::bind(format!("127.0.0.1:{port}")).expect("PORT is taken");
    for conn in listener.incoming().flatten() {
        std::thread::spawn(|| serve(conn));
    }
}
