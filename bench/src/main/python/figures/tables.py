"""Formats measurements as Markdown, with no more digits than the noise allows."""

from collections.abc import Iterable
from dataclasses import dataclass
from statistics import median

# Medians that differ by less than this factor are within the noise of a shared machine.
NOISE = 1.2


@dataclass(frozen=True)
class Comparison:
    """One workload, with each product's value in each round.

    The columns in `references` are shown for orientation, and cannot win.
    """

    title: str
    rounds: dict[str, list[float]]
    is_higher_better: bool = False
    references: frozenset[str] = frozenset()

    def winner(self) -> str | None:
        """Returns the product that leads the next by more than the noise, and in every round."""
        products = [name for name in self.rounds if name not in self.references]
        ranked = sorted(products, key=lambda name: median(self.rounds[name]))
        if len(ranked) < 2:
            return None
        lower, higher = ranked[-2:] if self.is_higher_better else ranked[:2]
        low, high = self.rounds[lower], self.rounds[higher]
        if median(high) <= NOISE * median(low) or min(high) <= max(low):
            return None
        return higher if self.is_higher_better else lower

    def cell(self, product: str) -> str:
        text = summary(self.rounds[product])
        return f"**{text}**" if product == self.winner() else text


def number(value: float) -> str:
    """Rounds to two significant digits, and at most two decimal places."""
    return f"{float(f'{value:.2g}'):,.2f}".rstrip("0").rstrip(".")


def summary(values: list[float]) -> str:
    """Returns the median and, unless rounding hides it, the range."""
    low, high = number(min(values)), number(max(values))
    return number(median(values)) + ("" if low == high else f" ({low} to {high})")


def table(heading: list[str], rows: Iterable[list[str]]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in [heading, *rows]]
    lines.insert(1, "|---|" + "--:|" * (len(heading) - 1))
    return "\n".join(lines)


def comparison_table(
    rows: list[Comparison], heading: str = "", missing: str = "not measured"
) -> str:
    products = list(dict.fromkeys(name for row in rows for name in row.rounds))

    def cells(row: Comparison) -> list[str]:
        return [row.cell(name) if name in row.rounds else missing for name in products]

    return table([heading, *products], ([row.title, *cells(row)] for row in rows))
