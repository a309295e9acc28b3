//! Splits shell text into simple commands, well enough to find the command names and options in a recipe.

/// A command or a `$(…)` inside it that is still being read.
#[derive(Default)]
struct Frame {
    words: Vec<String>,
    word: String,
    quote: Option<char>,
}

/// The words of each simple command in `text`. A quoted word keeps its opening quote, so it is never taken for an option.
pub(crate) fn commands(text: &str) -> Vec<Vec<String>> {
    let mut commands = Vec::new();
    for line in text.replace("\\\n", " ").lines() {
        read_line(line, &mut commands);
    }
    commands.retain(|words| !words.is_empty());
    commands
}

fn read_line(line: &str, commands: &mut Vec<Vec<String>>) {
    let (mut frame, mut outer) = (Frame::default(), Vec::new());
    let mut characters = line.chars().peekable();
    while let Some(c) = characters.next() {
        match (frame.quote, c) {
            (Some(quote), _) if c == quote => frame.quote = None,
            (None | Some('"'), '$') if characters.next_if_eq(&'(').is_some() => {
                frame.word.push('$');
                outer.push(std::mem::take(&mut frame));
            }
            (Some(_), _) => frame.word.push(c),
            (None, '"' | '\'') => {
                frame.word.push(c);
                frame.quote = Some(c);
            }
            (None, '#') if frame.word.is_empty() => break,
            (None, ')') => {
                commands.push(frame.end_command());
                frame = outer.pop().unwrap_or_default();
            }
            (None, '|' | ';' | '&' | '(') => commands.push(frame.end_command()),
            (None, ' ' | '\t') => frame.end_word(),
            (None, _) => frame.word.push(c),
        }
    }
    commands.extend(outer.into_iter().chain([frame]).map(|mut frame| frame.end_command()));
}

impl Frame {
    fn end_word(&mut self) {
        if !self.word.is_empty() {
            self.words.push(std::mem::take(&mut self.word));
        }
    }

    fn end_command(&mut self) -> Vec<String> {
        self.end_word();
        std::mem::take(&mut self.words)
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn nested_quoted_and_continued_commands_are_separated() {
        let found = super::commands("a \"$(b --x | c)\" \\\n --y '--z; w' # d\ne && f");
        let found = Vec::from_iter(found.iter().map(|words| words.join(",")));
        assert_eq!(found, ["b,--x", "c", "a,\"$,--y,'--z; w", "e", "f"]);
    }
}
