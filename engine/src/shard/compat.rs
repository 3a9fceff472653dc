//! Methods of earlier releases.

#[doc(hidden)]
impl super::Mesh {
    pub fn take_highs(&self) -> (usize, usize) {
        let fill = self.take_fill();
        (fill.inbox_high, fill.between_high)
    }
}
