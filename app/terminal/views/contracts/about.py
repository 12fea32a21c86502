"""A contract's properties, and texts about it that wrap to the panel."""

from collections.abc import Mapping

from rich.cells import cell_len

from app.base.models import NamedValue
from app.base.text import wrap
from app.terminal.widgets.field_list import FieldList, measure_value_cells
from app.terminal.widgets.run_memory import OfRun


class AboutPanel(FieldList):
    """Each line of a text is a field, so that the arrows scroll through it. Any of them copies the whole text."""

    _properties: OfRun[tuple[NamedValue, ...]] = ()
    _texts: OfRun[tuple[NamedValue, ...]] = ()

    def show_about(self, properties: tuple[NamedValue, ...], texts: Mapping[str, str]) -> None:
        """Show properties, followed by texts under their labels. A line break in a text begins a paragraph."""
        self._properties = properties
        self._texts = tuple(NamedValue(label, label, text, whole=text) for label, text in texts.items() if text)
        self._wrap_texts()

    def on_resize(self) -> None:
        """Wrap again."""
        self._wrap_texts()

    def _wrap_texts(self) -> None:
        cells = measure_value_cells((*self._properties, *self._texts), self.size.width)
        fields = list(self._properties)
        for text in self._texts:
            letters = cells if cell_len(text.value) <= len(text.value) else cells // 2  # wide letters take two cells
            lines = [line for paragraph in text.value.splitlines() for line in wrap(paragraph, letters)]
            for row, line in enumerate(lines):
                fields.append(text._replace(key=f"{text.key} {row}", label="" if row else text.label, value=line))
        self.show(tuple(fields))
