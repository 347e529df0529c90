//! Hash chains with arbitrary forgeries: a receiver that follows a chain accepts its owner's elements
//! and nothing else, whatever it is told and in whatever order.

use bolero::check;
use seesaw_proof::chain::{Chain, ChainId, ELEMENT_BYTES, Element, Proof};

/// The chain's capacity in presses. It is small, so that forged counts often meet true elements.
const LENGTH: u32 = 20;

/// A claim: a count and an element, which is one of the chain's or arbitrary.
type Claim = (u8, Result<u8, [u8; ELEMENT_BYTES]>);

#[test]
fn chain_proofs() {
    let claims = bolero::produce::<Vec<Claim>>().with().len(0..32_usize);
    check!().with_iterations(20_000).with_generator(claims).for_each(|claims: &Vec<Claim>| {
        let id = ChainId([1; 16]);
        let chain = Chain::new(id, &[1; 32], LENGTH);
        let mut known = Proof::of_zero(chain.root());
        for (count, element) in claims {
            let count = u32::from(*count) % (LENGTH + 3);
            let element = match element {
                Ok(at) => chain.proof(u32::from(*at) % (LENGTH + 1)).expect("it is there").element,
                Err(bytes) => Element::from(*bytes),
            };
            let claimed = Proof { count, element };
            let is_true = chain.proof(count) == Some(claimed) && count >= known.count;
            assert_eq!(claimed.follows(id, known), is_true, "{claimed:?} after {known:?}");
            if is_true {
                known = claimed;
            }
        }
    });
}
