//! Event text for login attempts and their results. It must never include a secret.

use vsr::ids::UserId;
use vsr::login::{Credentials, Login, LoginOutcome, LoginRefusal};

/// Describes a login's credentials without revealing them, such as `as root with a password`.
pub(in crate::trace) fn describe_credentials(login: &Login) -> String {
    match &login.proof {
        Credentials::Password { name, .. } => format!("as {name} with a password"),
        Credentials::Token { .. } => "with an access token".to_string(),
    }
}

/// Describes the result of a login: the user id, or the reason for rejection.
pub(in crate::trace) fn describe_result(answer: Result<UserId, LoginRefusal>) -> String {
    match answer {
        Ok(user) => format!("logged in as user {user}"),
        Err(refusal) => self::describe_rejection(refusal).to_string(),
    }
}

fn describe_rejection(refusal: LoginRefusal) -> &'static str {
    match refusal {
        LoginRefusal::UnknownUser => "unknown user",
        LoginRefusal::WrongPassword => "wrong password",
        LoginRefusal::UnknownToken => "unknown token",
        LoginRefusal::ExpiredToken => "token expired",
        LoginRefusal::Changed => "the account changed during verification",
    }
}

/// Describes a replica's decision on a login, as a phrase whose subject is the replica.
pub(in crate::trace) fn describe(outcome: &LoginOutcome) -> String {
    let client = outcome.login.client;
    match outcome.answer {
        Ok(user) => format!(
            "accepted C{client}'s login {}: user {user}",
            describe_credentials(&outcome.login)
        ),
        Err(reason) => format!(
            "rejected C{client}'s login {}: {}",
            describe_credentials(&outcome.login),
            describe_rejection(reason)
        ),
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use vsr::ids::{ClientId, Op};

    fn login_decision(proof: Credentials, answer: Result<UserId, LoginRefusal>) -> LoginOutcome {
        LoginOutcome {
            login: Rc::new(Login {
                client: ClientId(2),
                number: 7,
                proof,
            }),
            since: Op(3),
            at: Op(4),
            now_micros: 0,
            answer,
        }
    }

    #[test]
    fn login_results_are_described_without_secrets() {
        let secret: Rc<[u8]> = Rc::from(*b"hunter2");
        let password = || Credentials::Password {
            name: Rc::from("root"),
            password: Rc::clone(&secret),
        };
        let token = || Credentials::Token {
            token: Rc::clone(&secret),
        };
        let mut texts = vec![
            super::describe(&login_decision(password(), Ok(UserId(1)))),
            super::describe(&login_decision(token(), Ok(UserId(2)))),
        ];
        let refused = LoginRefusal::ALL
            .map(|refusal| super::describe(&login_decision(token(), Err(refusal))));
        texts.extend(refused);
        assert_eq!(
            texts,
            [
                "accepted C2's login as root with a password: user 1",
                "accepted C2's login with an access token: user 2",
                "rejected C2's login with an access token: unknown user",
                "rejected C2's login with an access token: wrong password",
                "rejected C2's login with an access token: unknown token",
                "rejected C2's login with an access token: token expired",
                "rejected C2's login with an access token: the account changed during verification",
            ]
        );
        assert!(texts.iter().all(|text| !text.contains("hunter2")));
    }
}
