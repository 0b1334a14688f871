"""The keys of the price file."""

from ... import DeployError, dist, prices
from ..results import NotHeld, NotTried
from ..trial import Trial


def find_prices(trial: Trial) -> str:
    """Lists the keys that match no product, or several with different prices."""
    try:
        _, without_price = prices.download(trial.own(dist.PROGRAM), [trial.account.region])
    except DeployError as error:
        raise NotTried(str(error)) from None
    if keys := without_price[trial.account.region]:
        raise NotHeld(f"these keys find no price, or several: {', '.join(keys)}")
    return "each key finds one price"
