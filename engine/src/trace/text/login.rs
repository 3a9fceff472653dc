//! Event text for login attempts and their results. It must never include a secret.

use crate::ids::UserId;
use crate::vsr::login::{Login, LoginJudged, LoginRefusal, Proof};

/// Describes a login's credentials without revealing them, such as `as root with a password`.
pub(in crate::trace) fn shown(login: &Login) -> String {
    match &login.proof {
        Proof::Password { name, .. } => format!("as {name} with a password"),
        Proof::Token { .. } => "with an access token".to_string(),
    }
}

/// Describes the result of a login: the user id, or the reason for rejection.
pub(in crate::trace) fn answer(answer: Result<UserId, LoginRefusal>) -> String {
    match answer {
        Ok(user) => format!("logged in as user {user}"),
        Err(refusal) => self::refusal(refusal).to_string(),
    }
}

fn refusal(refusal: LoginRefusal) -> &'static str {
    match refusal {
        LoginRefusal::UnknownUser => "unknown user",
        LoginRefusal::WrongPassword => "wrong password",
        LoginRefusal::UnknownToken => "unknown token",
        LoginRefusal::ExpiredToken => "token expired",
        LoginRefusal::Changed => "the account changed during verification",
    }
}

/// Describes a replica's decision on a login, as a phrase whose subject is the replica.
pub(in crate::trace) fn told(judged: &LoginJudged) -> String {
    let client = judged.login.client;
    match judged.answer {
        Ok(user) => format!(
            "accepted C{client}'s login {}: user {user}",
            shown(&judged.login)
        ),
        Err(reason) => format!(
            "rejected C{client}'s login {}: {}",
            shown(&judged.login),
            refusal(reason)
        ),
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::ids::{ClientId, Op};

    fn judged(proof: Proof, answer: Result<UserId, LoginRefusal>) -> LoginJudged {
        LoginJudged {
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
        let password = || Proof::Password {
            name: Rc::from("root"),
            password: Rc::clone(&secret),
        };
        let token = || Proof::Token {
            token: Rc::clone(&secret),
        };
        let mut texts = vec![
            super::told(&judged(password(), Ok(UserId(1)))),
            super::told(&judged(token(), Ok(UserId(2)))),
        ];
        let refused = LoginRefusal::ALL.map(|refusal| super::told(&judged(token(), Err(refusal))));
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
