//! A type-checked expression in a fixed number of bytes, and its evaluation. The language has no loops, so one
//! evaluation visits each term once.

use super::RuleName;

/// The most terms in an expression. Each takes one byte, except for a number from 128 up.
pub const TERMS_MAX: usize = 63;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Min,
    Max,
}

/// How tightly each kind of term binds.
pub mod precedence {
    pub const OR: u8 = 1;
    pub const AND: u8 = 2;
    pub const COMPARISON: u8 = 3;
    pub const SUM: u8 = 4;
    pub const PRODUCT: u8 = 5;
    pub const OPERAND: u8 = 6;
}

impl Operator {
    /// In the order of the variants: the symbol, the word in URLs, and the precedence.
    pub const TABLE: [(Self, &str, &str, u8); 15] = [
        (Self::Or, "||", "or", precedence::OR),
        (Self::And, "&&", "and", precedence::AND),
        (Self::Equal, "==", "eq", precedence::COMPARISON),
        (Self::NotEqual, "!=", "ne", precedence::COMPARISON),
        (Self::Less, "<", "lt", precedence::COMPARISON),
        (Self::AtMost, "<=", "le", precedence::COMPARISON),
        (Self::Greater, ">", "gt", precedence::COMPARISON),
        (Self::AtLeast, ">=", "ge", precedence::COMPARISON),
        (Self::Add, "+", "plus", precedence::SUM),
        (Self::Subtract, "-", "minus", precedence::SUM),
        (Self::Multiply, "*", "times", precedence::PRODUCT),
        (Self::Divide, "/", "div", precedence::PRODUCT),
        (Self::Remainder, "%", "mod", precedence::PRODUCT),
        (Self::Min, "min", "min", precedence::OPERAND),
        (Self::Max, "max", "max", precedence::OPERAND),
    ];

    pub fn symbol(self) -> &'static str {
        Self::TABLE[self as usize].1
    }

    pub(super) fn word(self) -> &'static str {
        Self::TABLE[self as usize].2
    }

    pub fn precedence(self) -> u8 {
        Self::TABLE[self as usize].3
    }

    pub fn apply(self, left: Value, right: Evaluated) -> Evaluated {
        Ok(match self {
            // The left side can guard the right one against an error.
            Self::Or | Self::And if left.is_true() == (self == Self::Or) => left,
            Self::Or | Self::And => right?,
            Self::Equal => Value::Bool(left == right?),
            Self::NotEqual => Value::Bool(left != right?),
            Self::Less => Value::Bool(left < right?),
            Self::AtMost => Value::Bool(left <= right?),
            Self::Greater => Value::Bool(left > right?),
            Self::AtLeast => Value::Bool(left >= right?),
            Self::Min => left.min(right?),
            Self::Max => left.max(right?),
            Self::Add => checked(left.number().checked_add(right?.number()))?,
            Self::Subtract => checked(left.number().checked_sub(right?.number()))?,
            Self::Multiply => checked(left.number().checked_mul(right?.number()))?,
            Self::Divide => Value::Number(divide(left.number(), right?.number())?.0),
            Self::Remainder => Value::Number(divide(left.number(), right?.number())?.1),
        })
    }
}

fn checked(number: Option<i64>) -> Evaluated {
    number.map(Value::Number).ok_or(ArithmeticError::Overflow)
}

/// Returns the quotient, rounded down even if it is negative, and the remainder.
fn divide(dividend: i64, divisor: i64) -> Result<(i64, i64), ArithmeticError> {
    if divisor == 0 {
        return Err(ArithmeticError::DivisionByZero);
    }
    let quotient = dividend
        .checked_div(divisor)
        .ok_or(ArithmeticError::Overflow)?;
    let remainder = dividend % divisor;
    if remainder != 0 && (remainder < 0) != (divisor < 0) {
        return Ok((quotient - 1, remainder + divisor));
    }
    Ok((quotient, remainder))
}

/// One node of an expression. Its operands follow it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Term {
    /// Never negative.
    Number(i64),
    Bool(bool),
    /// An index into [`RuleName::inputs`].
    Input(u8),
    Not,
    Negate,
    Binary(Operator),
    /// Its length, which is below 16.
    Tuple(u8),
}

// A byte below 128 is that number. In any other, the high four bits are one of these, and the rest its argument.
const LONG_NUMBER: u8 = 0x80;
const BOOL: u8 = 0x90;
const INPUT: u8 = 0xa0;
const NOT: u8 = 0xb0;
const NEGATE: u8 = 0xc0;
const BINARY: u8 = 0xd0;
const TUPLE: u8 = 0xe0;

impl Term {
    pub fn encode(self) -> Vec<u8> {
        let byte = match self {
            Self::Number(small @ 0..128) => small as u8,
            Self::Number(number) => {
                let bytes = &number.to_be_bytes()[number.leading_zeros() as usize / 8..];
                return [&[LONG_NUMBER | bytes.len() as u8], bytes].concat();
            }
            Self::Bool(value) => BOOL | u8::from(value),
            Self::Input(index) => INPUT | index,
            Self::Not => NOT,
            Self::Negate => NEGATE,
            Self::Binary(operator) => BINARY | operator as u8,
            Self::Tuple(length) => TUPLE | length,
        };
        vec![byte]
    }
}

/// Is given an operator and its two operands.
type Observer<'a> = dyn FnMut(Operator, &Evaluated, &Evaluated) + 'a;

/// A position in an expression's code.
pub(super) struct Terms<'a>(std::slice::Iter<'a, u8>);

impl Terms<'_> {
    pub(super) fn read(&mut self) -> Term {
        let byte = self.0.next().copied().unwrap_or(0);
        let argument = byte & 0x0f;
        match byte & 0xf0 {
            LONG_NUMBER => {
                let bytes = self.0.by_ref().take(argument.into());
                Term::Number(bytes.fold(0, |number, &byte| number << 8 | i64::from(byte)))
            }
            BOOL => Term::Bool(argument == 1),
            INPUT => Term::Input(argument),
            NOT => Term::Not,
            NEGATE => Term::Negate,
            BINARY => Term::Binary(Operator::TABLE[usize::from(argument)].0),
            TUPLE => Term::Tuple(argument),
            _ => Term::Number(byte.into()),
        }
    }

    /// Evaluates the next term. It reads all its operands even after an error, which `&&` or `||` may discard.
    pub(super) fn evaluate(&mut self, inputs: &[u64]) -> Evaluated {
        self.evaluate_observed(inputs, &mut |_, _, _| {})
    }

    fn evaluate_observed(&mut self, inputs: &[u64], observe: &mut Observer) -> Evaluated {
        match self.read() {
            Term::Number(number) => Ok(Value::Number(number)),
            Term::Bool(value) => Ok(Value::Bool(value)),
            Term::Input(index) => checked(inputs[usize::from(index)].try_into().ok()),
            Term::Not => Ok(Value::Bool(
                !self.evaluate_observed(inputs, observe)?.is_true(),
            )),
            Term::Negate => checked(
                self.evaluate_observed(inputs, observe)?
                    .number()
                    .checked_neg(),
            ),
            Term::Binary(operator) => {
                let left = self.evaluate_observed(inputs, observe);
                let right = self.evaluate_observed(inputs, observe);
                observe(operator, &left, &right);
                operator.apply(left?, right)
            }
            Term::Tuple(length) => {
                let (mut items, mut first_error) = (Vec::new(), None);
                for _ in 0..length {
                    match self.evaluate_observed(inputs, observe) {
                        Ok(item) => items.push(item),
                        Err(error) => first_error = first_error.or(Some(error)),
                    }
                }
                first_error.map_or(Ok(Value::Tuple(items)), Err)
            }
        }
    }
}

/// Only values of one type are ever compared.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    Number(i64),
    Bool(bool),
    Tuple(Vec<Value>),
}

impl Value {
    pub fn is_true(&self) -> bool {
        matches!(self, Self::Bool(true))
    }

    /// The type checker lets only numbers into arithmetic.
    pub fn number(&self) -> i64 {
        match self {
            Self::Number(number) => *number,
            Self::Bool(_) | Self::Tuple(_) => 0,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArithmeticError {
    Overflow,
    DivisionByZero,
}

pub type Evaluated = Result<Value, ArithmeticError>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expression {
    pub rule: RuleName,
    /// The encoded terms in prefix order, padded with zeros.
    code: [u8; TERMS_MAX],
}

impl Expression {
    /// `terms` must be the code of a well-typed expression, of at most [`TERMS_MAX`] bytes.
    pub fn new(rule: RuleName, terms: &[u8]) -> Self {
        let mut code = [0; TERMS_MAX];
        code[..terms.len()].copy_from_slice(terms);
        Self { rule, code }
    }

    pub(super) fn terms(&self) -> Terms<'_> {
        Terms(self.code.iter())
    }

    /// `inputs` has a value for each of [`RuleName::inputs`].
    pub fn evaluate(&self, inputs: &[u64]) -> Evaluated {
        self.terms().evaluate(inputs)
    }

    /// Also reports every binary operator, after those in its operands. The order does not depend on `inputs`.
    pub fn evaluate_observed(&self, inputs: &[u64], observe: &mut Observer) -> Evaluated {
        self.terms().evaluate_observed(inputs, observe)
    }

    /// Whether a condition is true. One that fails is not.
    pub fn holds(&self, inputs: &[u64]) -> bool {
        self.evaluate(inputs).is_ok_and(|it| it.is_true())
    }

    pub fn contains(&self, term: Term) -> bool {
        let mut terms = self.terms();
        (0..TERMS_MAX).any(|_| terms.read() == term)
    }

    #[inline(never)]
    pub(super) fn acks_needed(&self, have: u8, replicas: u8) -> u8 {
        let commits = |&acks: &u8| self.holds(&[acks.into(), replicas.into()]);
        (have.max(1)..=replicas)
            .find(commits)
            .unwrap_or(replicas + 1)
    }
}
