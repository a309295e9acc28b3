"""Members and their cover."""

from collections.abc import Iterable
from datetime import date
from typing import TypedDict, cast

from ._calls import _Calls
from .model import Benefits, Enrolment

Day = date | int
"""A date, or days since 1970."""


class CoverChanged(TypedDict):
    """A member's cover after a change. `linked` has the person's other pseudonyms, whose cover changed too."""

    enrolment: Enrolment
    previousPlan: str | None
    linked: list[str]


class Members(_Calls):
    """The members of the plans. Patients and plans are named by their ids."""

    def enrol(
        self, patient: str, from_: Day, until: Day, *, member_number: str | None = None, plan: str | None = None
    ) -> CoverChanged:
        """Adds a period of cover, by default under the first plan. An overlap is refused."""
        return cast(CoverChanged, self._call({"enrol": [patient, _days(from_), _days(until), member_number, plan]}))

    def renew(self, patient: str, until: Day) -> CoverChanged:
        """Extends the member's latest cover."""
        return cast(CoverChanged, self._call({"renew": [patient, _days(until)]}))

    def change_plan(self, patient: str, plan: str, from_: Day) -> CoverChanged:
        """Moves the member to another plan. Accumulators carry over."""
        return cast(CoverChanged, self._call({"change_plan": [patient, plan, _days(from_)]}))

    def terminate(self, patient: str, last_day: Day) -> list[str]:
        """Ends all cover after that day, and returns the pseudonyms whose cover has ended."""
        return cast(list[str], self._call({"terminate": [patient, _days(last_day)]}))

    def link(self, patients: Iterable[str]) -> None:
        """Declares that these pseudonyms are one person."""
        self._call({"link": list(patients)})

    def eligibility(self, patient: str, day: Day) -> Benefits:
        """The member's benefits on a day, with the deductible that is left."""
        return cast(Benefits, self._call({"eligibility": [patient, _days(day)]}))


def _days(day: Day) -> int:
    return day.toordinal() - date(1970, 1, 1).toordinal() if isinstance(day, date) else day
