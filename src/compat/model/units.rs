//! The units that the last word of a name, a Kafka Connect type or a JSON format stands for. The tables are closed.

use super::names::describe;

/// One row for each kind. Commas separate its units, and spaces the spellings of one unit.
const UNITS: [&str; 5] = [
    "ns nsec nano nanos nanosecond nanoseconds, us usec micro micros microsecond microseconds, \
     ms msec milli millis millisecond milliseconds, s sec secs second seconds, m min mins minute minutes, \
     h hr hrs hour hours, d day days, week weeks, month months, year years",
    "bit bits, b byte bytes, kb kilobytes, kib, mb megabytes, mib, gb gigabytes, gib, tb terabytes, tib",
    "mm millimeters millimetres, cm centimeters centimetres, m meter meters metre metres, km kilometers kilometres, \
     in inch inches, ft foot feet, yd yards, mi mile miles",
    "mg milligrams, g gram grams, kg kilos kilogram kilograms, t tonnes, oz ounces, lb lbs pounds",
    "micros, cent cents, pence, usd dollar dollars, eur euro euros, gbp pounds, chf, jpy yen, cny, inr, cad, aud",
];

/// The last words of two names, if they are different units of one kind.
pub(crate) fn changed_unit(old: &str, new: &str) -> Option<(String, String)> {
    let (mut old, mut new) = (describe(old), describe(new));
    let (was, is) = (old.pop()?, new.pop()?);
    let differ_in = |kind: &&str| {
        let unit_of = |word: &str| kind.split(',').position(|unit| unit.split(' ').any(|spelling| spelling == word));
        unit_of(&was).zip(unit_of(&is)).is_some_and(|(was, is)| was != is)
    };
    // `price_cents_usd` is still in cents.
    let is_named_by_both = new.contains(&was) || old.contains(&is);
    (!is_named_by_both && UNITS.iter().any(differ_in)).then_some((was, is))
}

/// The unit of a type of Kafka Connect or Debezium, named as Avro's logical type for it.
pub(crate) fn of_connect_type(name: &str, scale: Option<&str>) -> Option<String> {
    let short =
        name.strip_prefix("org.apache.kafka.connect.data.").or_else(|| name.strip_prefix("io.debezium.time."))?;
    let unit = match short {
        "Date" => "date",
        "Time" => "time-millis",
        "MicroTime" => "time-micros",
        "NanoTime" => "time-nanos",
        "Timestamp" => "timestamp-millis",
        "MicroTimestamp" => "timestamp-micros",
        "NanoTimestamp" => "timestamp-nanos",
        "MicroDuration" => "duration-micros",
        "NanoDuration" => "duration-nanos",
        "Decimal" => return scale.map(of_decimal),
        _ => return None,
    };
    Some(unit.to_owned())
}

/// How a JSON string spells a time or bytes. Other formats only restrict a text.
pub(crate) fn of_json_string(format: Option<&str>, encoding: Option<&str>) -> Option<String> {
    let time = format.filter(|format| ["date-time", "date", "time", "duration"].contains(format));
    time.or(encoding).map(str::to_lowercase)
}

pub(crate) fn of_decimal(scale: &str) -> String {
    format!("decimal with scale {scale}")
}

/// False if no number in this schema text has a unit in its type.
pub(crate) fn may_be_declared_in(text: &str) -> bool {
    ["logicalType", "org.apache.kafka.connect.data.", "io.debezium.time."].iter().any(|mark| text.contains(mark))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case("paid_at_ms", "paid_at_s", true)]
    #[case("timeoutSeconds", "timeout_minutes", true)]
    #[case("size_kb", "size_mb", true)]
    #[case("distance_m", "distance_km", true)]
    #[case("weight_lbs", "weight_kg", true)]
    #[case("price_cents", "price_usd", true)]
    #[case("paid_at_ms", "paid_at_millis", false)]
    #[case("paid_at", "paid_at_ms", false)]
    #[case("size_kb", "size_km", false)]
    #[case("timeout_ms", "delay_s", true)]
    #[case("price_cents", "price_cents_usd", false)]
    #[case("wait_min", "wait_max", false)]
    fn only_another_unit_of_the_same_kind_counts(#[case] old: &str, #[case] new: &str, #[case] expected: bool) {
        assert_eq!(changed_unit(old, new).is_some(), expected);
    }
}
