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

/// Reads one request, answers it, and closes the connection.
fn serve(mut conn: TcpStream) -> io::Result<()> {
    let mut input = BufReader::new(conn.try_clone()?);
    let (mut first, mut headers, mut length) = (String::new(), vec![], 0);
    input.read_line(&mut first)?;
    for line in input.by_ref().lines() {
        let line = line?;
        let Some((name, text)) = line.split_once(':') else { break };
        let (name, text) = (name.to_lowercase(), text.trim().to_string());
        if name == "content-length" {
            length = text.parse().unwrap_or(0);
        }
        headers.push((name, text)); // names are in lower case
    }
    let mut value = vec![0; length];
    input.read_exact(&mut value)?;

    let mut words = first.split(' ');
    let (method, path) = (words.next().unwrap_or(""), words.next().unwrap_or(""));
    let (status, version, body) = answer(method, path, &headers, &value);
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
