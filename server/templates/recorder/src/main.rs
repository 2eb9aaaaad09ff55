//! Renders each line of the standard input, in which `\n` and `\r` stand for what they say, and
//! prints the template, a tab, and what it gives with all that it prints.

use std::io::{self, BufRead, Write};
use std::sync::{Arc, Mutex};

#[derive(Clone, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn render(template: &str) -> Result<String, String> {
    let output = Output::default();
    let mut engine = rhai_tpl::Engine::new::<Output, ()>();
    let printed = output.clone();
    engine.on_print(move |line| printed.clone().write_all(line.as_bytes()).unwrap());
    let compiled = engine.compile(template).map_err(|error| error.to_string())?;
    compiled.render(output.clone(), ()).map_err(|error| error.to_string())?;
    let bytes = output.0.lock().unwrap().clone();
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

fn main() {
    for line in io::stdin().lock().lines() {
        let line = line.unwrap();
        let text = render(&line.replace("\\n", "\n").replace("\\r", "\r"))
            .unwrap_or_else(|error| format!("ERROR {error}"));
        println!("{line}\t{}", text.replace('\n', "\\n").replace('\r', "\\r"));
    }
}
