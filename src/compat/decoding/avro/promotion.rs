//! Determines the data that is lost when a reader promotes a writer's primitive type.

use crate::schema::avro::Primitive;

/// How a promotion alters values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PromotionLoss {
    /// Large integers are rounded to a floating-point number.
    Precision,
    /// Bytes that are not UTF-8 cannot be read as a string.
    InvalidText,
}

/// Returns the loss, if reading `writer` as `reader` can lose data.
pub(crate) fn promotion_loss(reader: Primitive, writer: Primitive) -> Option<PromotionLoss> {
    use Primitive::{Bytes, Double, Float, Int, Long, String};
    match (writer, reader) {
        (Int | Long, Float) | (Long, Double) => Some(PromotionLoss::Precision),
        (Bytes, String) => Some(PromotionLoss::InvalidText),
        _ => None,
    }
}
