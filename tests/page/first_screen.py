"""What a reader sees on a phone without scrolling."""

from .chromium import Chromium

# What a browser's own bars leave of a common phone.
PHONE = (390, 664)
# The text of each element that is inside the window as a whole, and has nothing on top of it.
UNCOVERED = """selector => [...document.querySelectorAll(selector)].filter(one => {
  const box = one.getBoundingClientRect(), corners = [[box.left + 2, box.top + 2], [box.right - 2, box.bottom - 2]];
  return box.top >= 0 && box.bottom <= innerHeight && corners.every(point => {
    const top = document.elementFromPoint(...point);
    return one.contains(top) || top?.contains(one);
  });
}).map(one => one.textContent)"""
FLOATING = """[...document.querySelectorAll('body *')]
  .filter(one => one.checkVisibility() && ['sticky', 'fixed'].includes(getComputedStyle(one).position)).map(one => one.tagName)"""


def in_view(browser: Chromium, selector: str) -> list[str]:
    return browser.evaluate(f"({UNCOVERED})({selector!r})")


def critical_findings(browser: Chromium) -> list[str]:
    """Checks that the first screen has all critical findings, and that nothing will cover them later. Returns their texts."""
    selector = ".findings > div:has(.critical)"
    shown = in_view(browser, selector)
    assert len(shown) == browser.evaluate(f"document.querySelectorAll({selector!r}).length"), shown
    assert browser.evaluate(FLOATING) == []
    assert browser.evaluate("document.documentElement.scrollWidth <= innerWidth"), "it scrolls sideways"
    return shown
