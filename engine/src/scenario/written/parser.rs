//! Parses and type-checks a rule in one pass, by precedence climbing.

use std::ops::Range;

use vsr::written::RuleName;
use vsr::written::expression::{Expression, Operator, TERMS_MAX, Term, precedence};

use super::RuleError;
use super::lexer::{Spanned, Token, tokens};
use super::plain::Plain;

/// Every expression within [`TERMS_MAX`] prints in fewer.
pub(crate) const CHARACTERS_MAX: usize = 1_000;
/// The most levels in an expression's tree.
const DEPTH_MAX: usize = 16;
/// Bounds the parser's stack. A level of the tree may take an operator and a bracket.
const RECURSION_MAX: usize = 2 * DEPTH_MAX + 1;
const TUPLE_MAX: usize = 8;

#[derive(Clone, PartialEq, Eq)]
enum Type {
    Number,
    Condition,
    Tuple(Vec<Type>),
}

impl Type {
    fn name(&self) -> &'static str {
        match self {
            Self::Number => "a number",
            Self::Condition => "a condition",
            Self::Tuple(_) => "a tuple",
        }
    }
}

/// A parsed part of the rule.
struct Node {
    code: Vec<u8>,
    kind: Type,
    depth: usize,
    range: Range<usize>,
}

type Parsed<T = Node> = Result<T, RuleError>;

pub(crate) fn parse(rule: RuleName, text: &str) -> Parsed<Expression> {
    if let Some((excess, _)) = text.char_indices().nth(CHARACTERS_MAX) {
        let expected = format!("at most {CHARACTERS_MAX} characters");
        return Err(RuleError::new(excess..text.len(), "too long", &expected));
    }
    let plain = Plain::of(text);
    parse_plain(rule, &plain.text).map_err(|error| RuleError {
        range: plain.typed_range(error.range),
        ..error
    })
}

fn parse_plain(rule: RuleName, text: &str) -> Parsed<Expression> {
    let mut parser = Parser {
        rule,
        tokens: tokens(rule, text)?,
        position: 0,
        recursion: 0,
    };
    let items = parser.list()?;
    match parser.peek() {
        Token::End => {}
        Token::Close => return Err(parser.error("an unmatched “)”", "a “(” before it")),
        _ => return Err(parser.missing_operator()),
    }
    let node = Node::tuple(items)?;
    match (rule, &node.kind) {
        (RuleName::Log, Type::Condition) => {
            Err(node.mismatch("a number to rank the log by, or several: (a, b)"))
        }
        (RuleName::Log, _) | (_, Type::Condition) => Ok(Expression::new(rule, &node.code)),
        _ => Err(node.mismatch("a condition, which compares with >, >= or ==")),
    }
}

fn too_deep(range: Range<usize>) -> RuleError {
    RuleError::new(
        range,
        "nested too deeply",
        &format!("at most {DEPTH_MAX} levels"),
    )
}

impl Node {
    /// `range` is that of the term itself. It grows to cover the operands.
    fn new(term: Term, kind: Type, mut range: Range<usize>, operands: &[Self]) -> Parsed {
        let (mut code, mut depth) = (term.encode(), 1);
        for operand in operands {
            code.extend_from_slice(&operand.code);
            depth = depth.max(operand.depth + 1);
            range = range.start.min(operand.range.start)..range.end.max(operand.range.end);
        }
        if depth > DEPTH_MAX {
            return Err(too_deep(range));
        }
        if code.len() > TERMS_MAX {
            let expected = format!("at most {TERMS_MAX} names, operators and small numbers");
            return Err(RuleError::new(range, "too long", &expected));
        }
        Ok(Self {
            code,
            kind,
            depth,
            range,
        })
    }

    /// A single item is itself.
    fn tuple(mut items: Vec<Self>) -> Parsed {
        if items.len() == 1 {
            return Ok(items.remove(0));
        }
        if let Some(excess) = items.get(TUPLE_MAX) {
            return Err(RuleError::new(
                excess.range.clone(),
                "too many values",
                &format!("at most {TUPLE_MAX}"),
            ));
        }
        let kind = Type::Tuple(items.iter().map(|it| it.kind.clone()).collect());
        Self::new(
            Term::Tuple(items.len() as u8),
            kind,
            items[0].range.clone(),
            &items,
        )
    }

    fn binary(operator: Operator, left: Self, right: Self) -> Parsed {
        let is_equality = matches!(operator, Operator::Equal | Operator::NotEqual);
        let operands = match operator.precedence() {
            precedence::OR | precedence::AND => Type::Condition,
            precedence::SUM | precedence::PRODUCT => Type::Number,
            _ if left.kind == Type::Condition && !is_equality => Type::Number,
            _ => left.kind.clone(),
        };
        left.require(&operands, operator.symbol())?;
        right.require(&operands, operator.symbol())?;
        let is_division = matches!(operator, Operator::Divide | Operator::Remainder);
        if is_division && right.code == Term::Number(0).encode() {
            return Err(RuleError::new(
                right.range,
                "division by zero",
                "another divisor",
            ));
        }
        let kind = match operator.precedence() {
            precedence::COMPARISON => Type::Condition,
            _ => operands,
        };
        Self::new(
            Term::Binary(operator),
            kind,
            left.range.clone(),
            &[left, right],
        )
    }

    fn require(&self, kind: &Type, symbol: &str) -> Parsed<()> {
        if self.kind == *kind {
            return Ok(());
        }
        let shape = if matches!(kind, Type::Tuple(_)) {
            " of the same shape"
        } else {
            ""
        };
        Err(self.mismatch(&format!("{}{shape} for “{symbol}”", kind.name())))
    }

    fn mismatch(&self, expected: &str) -> RuleError {
        RuleError::new(
            self.range.clone(),
            &format!("this is {}", self.kind.name()),
            expected,
        )
    }
}

struct Parser {
    rule: RuleName,
    tokens: Vec<Spanned>,
    position: usize,
    recursion: usize,
}

impl Parser {
    fn peek(&self) -> Token {
        self.tokens[self.position].0
    }

    fn range(&self) -> Range<usize> {
        self.tokens[self.position].1.clone()
    }

    fn accept(&mut self, token: Token) -> bool {
        let is_next = self.peek() == token;
        self.position += usize::from(is_next);
        is_next
    }

    fn error(&self, found: &str, expected: &str) -> RuleError {
        RuleError::new(self.range(), found, expected)
    }

    fn missing_operator(&self) -> RuleError {
        let expected = match self.rule {
            RuleName::Log => "a comma or an operator between them",
            _ => "an operator between them, such as > or *",
        };
        self.error("two values in a row", expected)
    }

    /// One or more expressions with commas between them, and perhaps after them.
    fn list(&mut self) -> Parsed<Vec<Node>> {
        let mut items = vec![self.expression(precedence::OR)?];
        while self.accept(Token::Comma) && !matches!(self.peek(), Token::Close | Token::End) {
            // As in `view, then length`.
            self.accept(Token::Comma);
            items.push(self.expression(precedence::OR)?);
        }
        Ok(items)
    }

    /// An expression whose operators have at least this precedence.
    fn expression(&mut self, least: u8) -> Parsed {
        self.recursion += 1;
        if self.recursion > RECURSION_MAX {
            return Err(too_deep(self.range()));
        }
        let mut left = self.operand()?;
        let mut has_compared = false;
        while let Token::Operator(operator) = self.peek()
            && (least..precedence::OPERAND).contains(&operator.precedence())
        {
            let own = operator.precedence();
            if own == precedence::COMPARISON && std::mem::replace(&mut has_compared, true) {
                return Err(self.error("a chain of comparisons", "&& between them: a < b && b < c"));
            }
            if self.rule == RuleName::Log && own <= precedence::AND && left.kind == Type::Number {
                let error = self.error(
                    "a number is not a condition",
                    "a comma, to rank by several values",
                );
                return Err(RuleError {
                    suggestion: Some(",".to_owned()),
                    ..error
                });
            }
            self.position += 1;
            left = Node::binary(operator, left, self.expression(own + 1)?)?;
        }
        self.recursion -= 1;
        Ok(left)
    }

    fn operand(&mut self) -> Parsed {
        let (token, range) = (self.peek(), self.range());
        self.position += 1;
        match token {
            Token::Operand(term @ Term::Bool(_)) => Node::new(term, Type::Condition, range, &[]),
            Token::Operand(term) => Node::new(term, Type::Number, range, &[]),
            Token::Not => {
                // As in Python, `not a > b` negates the comparison. A number could not be negated anyway.
                let operand = self.expression(precedence::COMPARISON)?;
                operand.require(&Type::Condition, "!")?;
                Node::new(Term::Not, Type::Condition, range, &[operand])
            }
            Token::Operator(Operator::Subtract) => {
                let operand = self.expression(precedence::OPERAND)?;
                operand.require(&Type::Number, "-")?;
                Node::new(Term::Negate, Type::Number, range, &[operand])
            }
            Token::Operator(function @ (Operator::Min | Operator::Max)) => {
                self.call(function, range)
            }
            Token::Open => {
                let (items, end) = self.rest_of_brackets()?;
                Ok(Node {
                    range: range.start..end,
                    ..Node::tuple(items)?
                })
            }
            _ => {
                let expected = format!("a number, or a name such as {}", self.rule.inputs()[0]);
                Err(RuleError::new(range, "a value is missing", &expected))
            }
        }
    }

    fn call(&mut self, function: Operator, name: Range<usize>) -> Parsed {
        let usage = format!("{}(a, b)", function.symbol());
        if !self.accept(Token::Open) {
            return Err(self.error("a “(” is missing", &usage));
        }
        let (mut items, end) = self.rest_of_brackets()?;
        let range = name.start..end;
        if items.len() < 2 {
            return Err(RuleError::new(range, "only one value", &usage));
        }
        let mut result = items.remove(0);
        for item in items {
            result = Node::binary(function, result, item)?;
        }
        Ok(Node { range, ..result })
    }

    /// The items after an opening bracket, and the end of the closing one.
    fn rest_of_brackets(&mut self) -> Parsed<(Vec<Node>, usize)> {
        let items = self.list()?;
        let end = self.range().end;
        if self.peek() == Token::End {
            let error = self.error("a bracket is not closed", "“)”");
            return Err(RuleError {
                suggestion: Some(")".to_owned()),
                ..error
            });
        }
        match self.accept(Token::Close) {
            true => Ok((items, end)),
            false => Err(self.missing_operator()),
        }
    }
}
