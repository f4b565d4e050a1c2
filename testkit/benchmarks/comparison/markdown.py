"""Formats numbers and tables."""


def number(value, digits=3):
    """Rounds to significant digits, and to at most three decimals."""
    return f"{float(f'{value:.{digits}g}'):,.3f}".rstrip("0").rstrip(".")


def table(header, rows):
    lines = [f"| {' | '.join(row)} |" for row in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])
