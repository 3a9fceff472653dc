//! Differential test: the model and the metadata state machine agree on random commands.

use vsr::machine::metadata::testing::{Fixture, log_entry};

use super::*;

#[test]
fn model_and_state_machine_start_equal() {
    for partitions in 1..=8 {
        let genesis = Genesis {
            partitions,
            durability: Durability::Replicated,
            ..Genesis::default()
        };
        let (model, metadata) = (
            MetadataModel::new(&genesis),
            vsr::machine::Metadata::new(&genesis),
        );
        assert_eq!(model.catalogue(), metadata.catalogue());
    }
}

#[test]
fn token_expiry_uses_the_entry_timestamp() {
    let mut model = MetadataModel::new(&Genesis::default());
    let mut fixture = Fixture::default();
    for expiry in [1, 2, 3, 4, 9] {
        let name = format!("t{expiry}");
        let body = Command::CreateToken {
            user: ROOT,
            name: &name,
            hash: name.as_bytes(),
            expiry_micros: Some(expiry),
        }
        .encode();
        let result = fixture.run(ClientId(0), body.clone());
        let entry = log_entry(fixture.op, ClientId(0), body);
        let expected = model.apply(&entry.header, &entry.body);
        assert_eq!(Answer::decode(&result), Ok(expected.clone()));
        assert_eq!(expected == Answer::Done, expiry == 9);
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use vsr::machine::metadata::testing::any_request;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(512))]
        #[test]
        fn model_and_state_machine_give_the_same_replies(requests in vec(any_request(), 0..150)) {
            let mut model = MetadataModel::new(&Genesis::default());
            let mut fixture = Fixture::default();
            for (client, body) in requests {
                let result = fixture.run(client, body.clone());
                let entry = log_entry(fixture.op, client, body);
                let expected = model.apply(&entry.header, &entry.body);
                prop_assert_eq!(Answer::decode(&result), Ok(expected));
            }
            prop_assert_eq!(model.catalogue(), fixture.metadata.catalogue());
            let alive: Vec<GroupId> = fixture.metadata.groups().iter().map(|of| of.group).collect();
            for group in &alive {
                prop_assert!(model.has_partition(*group));
            }
            prop_assert_eq!(model.partitions.len(), alive.len());
        }
    }
}
