//! Describes how streams and users differ from the reference model's, in a bounded length.

use std::fmt::Display;

use vsr::machine::metadata::{
    Answer, Catalogue, ConsumerGroupView, StreamView, TopicView, UserView,
};

use crate::scenario::excerpt_for_error;

const DIFFERENCES_MAX: usize = 2;
const ITEMS_MAX: usize = 3;

/// A named value or list. The list of an entity's children shows any that is missing, extra or out of order.
struct Property {
    name: String,
    items: Vec<String>,
}

#[derive(Default)]
struct Properties(Vec<Property>);

/// For two answers that are not equal.
pub(super) fn of_answers(actual: &Answer, expected: &Answer) -> String {
    describe(
        &Properties::of_answer(actual),
        &Properties::of_answer(expected),
    )
}

/// For two catalogues that are not equal.
pub(in crate::workload) fn of_catalogues(actual: &Catalogue, expected: &Catalogue) -> String {
    let properties = |catalogue| {
        let mut properties = Properties::default();
        properties.add_catalogue(catalogue);
        properties
    };
    describe(&properties(actual), &properties(expected))
}

fn describe(actual: &Properties, expected: &Properties) -> String {
    let mut differences = actual.0.iter().filter_map(|found| {
        let wanted = expected.0.iter().find(|it| it.name == found.name)?;
        (found.items != wanted.items)
            .then(|| describe_lists(&found.name, &found.items, &wanted.items))
    });
    let mut shown = Vec::from_iter(differences.by_ref().take(DIFFERENCES_MAX));
    shown.extend(
        Some(differences.count())
            .filter(|&more| more > 0)
            .map(|more| format!("and {more} more")),
    );
    shown.join("; ")
}

/// Shows both lists from their first difference on.
fn describe_lists(name: &str, actual: &[String], expected: &[String]) -> String {
    let same = actual
        .iter()
        .zip(expected)
        .take_while(|(one, other)| one == other)
        .count();
    // One shared item stays, so that a list that ends early does not look empty.
    let first = same.saturating_sub(1);
    let excerpt = |items: &[String]| {
        let mut shown = Vec::from_iter((first > 0).then(|| "...".to_owned()));
        shown.extend(
            items[first..]
                .iter()
                .take(ITEMS_MAX)
                .map(|it| excerpt_for_error(it)),
        );
        shown.extend((items.len() > first + ITEMS_MAX).then(|| "...".to_owned()));
        if shown.is_empty() {
            "none".to_owned()
        } else {
            shown.join(", ")
        }
    };
    format!(
        "{name}: {} instead of {}",
        excerpt(actual),
        excerpt(expected)
    )
}

impl Properties {
    fn of_answer(answer: &Answer) -> Self {
        let mut properties = Self::default();
        properties.add("answer".to_owned(), [answer.describe()]);
        match answer {
            Answer::Catalogue(catalogue) => properties.add_catalogue(catalogue),
            Answer::Stream(stream) => {
                properties.add("stream".to_owned(), [stream.stream.0]);
                properties.add_stream(stream);
            }
            Answer::User(user) => {
                properties.add("user".to_owned(), [user.user.0]);
                properties.add_user(user);
            }
            // The rest are a few numbers each.
            other => properties.add("contents".to_owned(), format!("{other:?}").split(", ")),
        }
        properties
    }

    fn add(&mut self, name: String, items: impl IntoIterator<Item = impl Display>) {
        let items = items.into_iter().map(|it| it.to_string()).collect();
        self.0.push(Property { name, items });
    }

    fn add_catalogue(&mut self, Catalogue { streams, users }: &Catalogue) {
        self.add("streams".to_owned(), streams.iter().map(|it| it.stream.0));
        self.add("users".to_owned(), users.iter().map(|it| it.user.0));
        streams.iter().for_each(|it| self.add_stream(it));
        users.iter().for_each(|it| self.add_user(it));
    }

    fn add_stream(
        &mut self,
        StreamView {
            stream,
            name,
            topics,
        }: &StreamView,
    ) {
        let owner = format!("stream {}", stream.0);
        self.add(format!("name of {owner}"), [name]);
        self.add(
            format!("topics of {owner}"),
            topics.iter().map(|it| it.topic.0),
        );
        topics.iter().for_each(|it| self.add_topic(it, &owner));
    }

    fn add_topic(&mut self, view: &TopicView, stream: &str) {
        let TopicView {
            topic,
            name,
            durability,
            partitions,
            consumer_groups,
        } = view;
        let topic = format!("topic {} of {stream}", topic.0);
        self.add(format!("name of {topic}"), [name]);
        self.add(
            format!("durability of {topic}"),
            [format!("{durability:?}").to_lowercase()],
        );
        self.add(
            format!("group ids of the partitions of {topic}"),
            partitions.iter().map(|it| it.0),
        );
        self.add(
            format!("consumer groups of {topic}"),
            consumer_groups.iter().map(|it| it.consumer_group.0),
        );
        for ConsumerGroupView {
            consumer_group,
            name,
            generation,
            members,
        } in consumer_groups
        {
            let owner = format!("consumer group {} of {topic}", consumer_group.0);
            let members = members
                .iter()
                .map(|(client, mask)| format!("C{client} (assignment {mask:#b})"));
            self.add(format!("name of {owner}"), [name]);
            self.add(format!("generation of {owner}"), [generation]);
            self.add(format!("members of {owner}"), members);
        }
    }

    fn add_user(
        &mut self,
        UserView {
            user,
            name,
            permissions,
            tokens,
        }: &UserView,
    ) {
        let owner = format!("user {}", user.0);
        self.add(format!("name of {owner}"), [name]);
        self.add(
            format!("permissions of {owner}"),
            [format!("{permissions:#b}")],
        );
        self.add(
            format!("tokens of {owner}"),
            tokens.iter().map(|(name, _)| name),
        );
        for (name, expiry) in tokens {
            let expiry = expiry.map(|micros| format!("{micros} µs"));
            self.add(
                format!("expiry of token {} of {owner}", excerpt_for_error(name)),
                expiry,
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workload::model::reference::Expected;
    use vsr::ids::{ClientId, ConsumerGroupId, GroupId, StreamId, TopicId};
    use vsr::io::Durability;

    fn catalogue() -> Catalogue {
        let stream = |id| StreamView {
            stream: StreamId(id),
            name: format!("stream-{id}"),
            topics: vec![TopicView {
                topic: TopicId(2),
                name: "orders".to_owned(),
                durability: Durability::Persisted,
                partitions: vec![GroupId(1)],
                consumer_groups: vec![ConsumerGroupView {
                    consumer_group: ConsumerGroupId(3),
                    name: "billing".to_owned(),
                    generation: 2,
                    members: Vec::new(),
                }],
            }],
        };
        Catalogue {
            streams: (1..=9).map(stream).collect(),
            users: Vec::new(),
        }
    }

    fn changed(change: impl FnOnce(&mut Vec<StreamView>)) -> Catalogue {
        let mut catalogue = catalogue();
        change(&mut catalogue.streams);
        catalogue
    }

    #[test]
    fn a_wrong_reply_shows_only_what_differs() {
        let actual = changed(|streams| {
            streams[6].topics[0].consumer_groups[0]
                .members
                .push((ClientId(4), 1))
        });
        let mismatch = Expected::Metadata(Answer::Catalogue(catalogue()))
            .describe_mismatch(&Answer::Catalogue(actual).encode());
        let text = "members of consumer group 3 of topic 2 of stream 7: C4 (assignment 0b1) instead of none";
        assert_eq!(mismatch.as_deref(), Some(text));
    }

    #[test]
    fn missing_and_reordered_entities_show_in_their_list() {
        for (actual, text) in [
            (
                changed(|it| _ = it.pop()),
                "streams: ..., 8 instead of ..., 8, 9",
            ),
            (
                changed(|it| it.swap(0, 1)),
                "streams: 2, 1, 3, ... instead of 1, 2, 3, ...",
            ),
            (
                changed(|it| it[0].topics.clear()),
                "topics of stream 1: none instead of 2",
            ),
        ] {
            assert_eq!(of_catalogues(&actual, &catalogue()), text);
        }
    }

    #[test]
    fn many_long_differences_are_cut() {
        let actual = changed(|streams| {
            streams
                .iter_mut()
                .for_each(|it| it.name = "x".repeat(1_000))
        });
        let text = of_catalogues(&actual, &catalogue());
        assert!(
            text.len() < 200 && text.ends_with("instead of stream-2; and 7 more"),
            "{text}"
        );
    }
}
