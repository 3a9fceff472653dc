//! Truncated, concatenated and foreign resume files.

use super::*;

fn header() -> Header {
    Header {
        sweep: "faults=swarm".into(),
        epoch: 2,
        engine: "0123".into(),
        ticks: 500,
        settle: true,
        heal: false,
        gates: Gates::default(),
    }
}

fn file(rows: &[u64]) -> String {
    let mut text = json_line(&header());
    for &seed in rows {
        text += &json_line(&Row {
            seed,
            strategy: None,
            verdict: VerdictKind::Converged,
            totals: Totals::default(),
            checks: vec![1, 2],
            suspensions: Default::default(),
            coverage: Coverage::default(),
            decisions: Default::default(),
            loss_reason: None,
            explanation: String::new(),
            link: String::new(),
        });
    }
    text
}

fn parse(text: &str, identity: &Header) -> Result<Contents, String> {
    let mut taken = Vec::new();
    let identities = HeaderVersions {
        current: identity.clone(),
        epoch_2: identity.clone(),
        epoch_3: identity.clone(),
        epoch_4: identity.clone(),
        epoch_1: Header {
            sweep: "epoch 1 flags".into(),
            epoch: 1,
            ..identity.clone()
        },
    };
    let contents = read(&mut text.as_bytes(), &identities, |row| {
        taken.push(row.seed)
    })?;
    assert_eq!(
        taken.len(),
        contents.seeds.len(),
        "each seed is reported once"
    );
    Ok(contents)
}

#[test]
fn truncation_at_any_byte_keeps_complete_lines() {
    let text = file(&[1, u64::MAX]);
    for length in 0..=text.len() {
        let torn = &text[..length];
        let whole = torn.matches('\n').count();
        let contents = parse(torn, &header()).unwrap();
        assert_eq!(contents.seeds.len(), whole.saturating_sub(1));
        let good = torn.rfind('\n').map_or(0, |end| end + 1);
        assert_eq!(contents.complete_bytes, good as u64);
        let is_torn = good > 0 && good < length;
        assert_eq!(contents.unreadable, u64::from(is_torn), "{torn}");
    }
}

#[test]
fn shard_files_can_be_concatenated_even_if_torn() {
    let joined = file(&[1, 3]) + &file(&[2, 3]);
    let all = parse(&joined, &header()).unwrap();
    assert_eq!(all.seeds, BTreeSet::from([1, 2, 3]));
    let first = file(&[1, 3]);
    let joined = first[..first.len() - 9].to_owned() + &file(&[2, 5]);
    let torn = parse(&joined, &header()).unwrap();
    assert_eq!(torn.seeds, BTreeSet::from([1, 2, 5]));
    assert_eq!(torn.unreadable, 1);
    assert_eq!(torn.complete_bytes, joined.len() as u64);
}

#[test]
fn other_sweeps_header_after_torn_line_is_rejected() {
    let other = json_line(&Header {
        sweep: "faults=swarm&replicas=9".into(),
        ..header()
    });
    let first = file(&[1, 3]);
    for text in [
        first.clone() + &other,
        first[..first.len() - 9].to_owned() + &other,
    ] {
        let refusal = parse(&text, &header()).unwrap_err();
        assert!(refusal.contains("another sweep, faults=swarm&replicas=9"));
    }
}

#[test]
fn files_without_sweep_header_are_rejected() {
    let headless = file(&[1]).split_inclusive('\n').nth(1).unwrap().to_owned();
    for text in ["hello\n", "{}\n", "[1]\n", "precious notes", &headless] {
        let refusal = parse(text, &header()).unwrap_err();
        assert!(refusal.contains("not a sweep header"), "{text}: {refusal}");
    }
    let other = Header {
        ticks: 501,
        ..header()
    };
    assert!(
        parse(&file(&[1]), &other)
            .unwrap_err()
            .contains("another sweep")
    );
}

#[test]
fn file_from_another_build_is_detected() {
    let of = |epoch, engine: &str| Header {
        epoch,
        engine: engine.into(),
        ..header()
    };
    assert_eq!(parse(&file(&[1]), &header()).unwrap().other_build, None);
    for ours in [of(2, "4567"), of(3, "4567"), of(3, "0123")] {
        let contents = parse(&file(&[1]), &ours).unwrap();
        assert_eq!((contents.other_build, contents.seeds.len()), (Some(2), 1));
    }
}

#[test]
fn epoch_1_header_format_is_recognized() {
    let text = file(&[1]).replace("\"epoch\":2,", "");
    assert!(
        parse(&text, &header())
            .unwrap_err()
            .contains("another sweep")
    );
    let text = text.replace("faults=swarm", "epoch 1 flags");
    assert_eq!(parse(&text, &header()).unwrap().other_build, Some(1));
}
