//! Prints an expression for people, for a URL, or with the values of one decision in place of its names.

use super::expression::{ArithmeticError, Evaluated, Expression, Term, Terms, Value, precedence};

#[derive(Clone, Copy)]
enum Style<'a> {
    Text,
    /// Words that are joined by dots, which neither Markdown nor a chat program changes.
    Url,
    Values(&'a [u64]),
}

impl Expression {
    /// The standard spelling, such as `acks > replicas / 2`.
    pub fn text(&self) -> String {
        self.print(Style::Text)
    }

    /// Such as `acks.gt.replicas.div.2`.
    pub fn url_value(&self) -> String {
        self.print(Style::Url)
    }

    /// Shows the working of a condition, such as `1 >= 3 / 2, or 1 >= 1`.
    pub fn working(&self, inputs: &[u64]) -> String {
        let filled = self.print(Style::Values(inputs));
        let mut terms = self.terms();
        if let Term::Binary(operator) = terms.read()
            && let (Ok(left), Ok(right)) = (terms.evaluate(inputs), terms.evaluate(inputs))
        {
            let reduced = format!("{} {} {}", left.text(), operator.symbol(), right.text());
            if reduced != filled {
                return format!("{filled}, that is {reduced}");
            }
        }
        filled
    }

    /// What the expression gives, or its error.
    pub fn result_text(&self, inputs: &[u64]) -> String {
        let result: Evaluated = self.evaluate(inputs);
        match result {
            Ok(value) => value.text(),
            Err(ArithmeticError::Overflow) => "overflow".to_owned(),
            Err(ArithmeticError::DivisionByZero) => "division by zero".to_owned(),
        }
    }

    fn print(&self, style: Style<'_>) -> String {
        let mut printer = Printer {
            terms: self.terms(),
            names: self.rule.inputs(),
            style,
            out: String::new(),
        };
        printer.term(0);
        printer.out
    }
}

impl Value {
    fn text(&self) -> String {
        match self {
            Self::Number(number) => number.to_string(),
            Self::Bool(value) => value.to_string(),
            Self::Tuple(items) => format!(
                "({})",
                Vec::from_iter(items.iter().map(Self::text)).join(", ")
            ),
        }
    }
}

struct Printer<'a> {
    terms: Terms<'a>,
    names: &'static [&'static str],
    style: Style<'a>,
    out: String,
}

impl Printer<'_> {
    /// Prints the next term, in brackets if its precedence is below `least`.
    fn term(&mut self, least: u8) {
        let term = self.terms.read();
        let has_brackets = match term {
            Term::Binary(operator) => operator.precedence() < least,
            Term::Not => precedence::COMPARISON < least,
            Term::Tuple(_) => least > 0 || !matches!(self.style, Style::Url),
            _ => false,
        };
        if has_brackets {
            self.token("(", "open");
        }
        self.bare_term(term);
        if has_brackets {
            self.token(")", "close");
        }
    }

    fn bare_term(&mut self, term: Term) {
        match term {
            Term::Number(number) => self.word(&number.to_string()),
            Term::Bool(value) => self.word(&value.to_string()),
            Term::Input(index) => self.input(index.into()),
            Term::Not => {
                self.token("!", "not");
                self.term(precedence::OPERAND);
            }
            Term::Negate => {
                self.token("-", "minus");
                self.term(precedence::OPERAND);
            }
            Term::Tuple(length) => self.list(length),
            Term::Binary(function) if function.precedence() == precedence::OPERAND => {
                self.word(function.word());
                self.token("(", "open");
                self.list(2);
                self.token(")", "close");
            }
            Term::Binary(operator) => {
                let own = operator.precedence();
                // Comparisons do not chain. The other operators group from the left.
                self.term(own + u8::from(own == precedence::COMPARISON));
                self.token(&format!(" {} ", operator.symbol()), operator.word());
                self.term(own + 1);
            }
        }
    }

    fn input(&mut self, index: usize) {
        let name = self.names[index];
        match self.style {
            Style::Values(inputs) => self.word(&inputs[index].to_string()),
            _ => self.token(name, &name.trim_start_matches("log.").replace('_', "")),
        }
    }

    fn list(&mut self, length: u8) {
        for index in 0..length {
            if index > 0 {
                self.token(", ", "then");
            }
            self.term(precedence::OR);
        }
    }

    fn word(&mut self, word: &str) {
        self.token(word, word);
    }

    fn token(&mut self, text: &str, in_url: &str) {
        if !matches!(self.style, Style::Url) {
            return self.out.push_str(text);
        }
        if !self.out.is_empty() {
            self.out.push('.');
        }
        self.out.push_str(in_url);
    }
}
