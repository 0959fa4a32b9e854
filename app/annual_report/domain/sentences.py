"""What is said when something about a document of the year is refused."""

SENTENCES = {
    "year_document.too_early": "Det är för tidigt att börja på {title}.",
    "year_document.frozen": (
        "Dokumentet är låst och kan inte ändras. Det kan låsas upp fram till att styrelsen har "
        "fastställt det."
    ),
    "year_document.has_case": "Dokumentet har varit låst och finns i diariet. Det tas inte bort.",
    "year_document.no_heading": "Skriv en rubrik.",
    "year_document.usual_section": (
        "Avsnittet hör till dokumentets form och tas inte bort. Utan text och tabeller skrivs det "
        "inte ut."
    ),
    "year_document.other_order": "Avsnitten har ändrats under tiden. Ladda om sidan.",
    "year_document.check_gone": (
        "Siffrorna har ändrats sedan sidan visades, och avvikelsen är inte längre densamma. "
        "Förklaringen är inte sparad."
    ),
    "year_document.flawed": "Dokumentet kan inte låsas ännu. {flaws}",
    "year_document.holds_number": (
        "Texten innehåller något som ser ut som ett personnummer. Ta bort det, eller skriv varför "
        "det får stå kvar."
    ),
    "year_document.not_proposed": "Det går bara medan dokumentet är ett låst förslag.",
    "year_document.not_adopted": "Dokumentet är inte fastställt, så det kan ändras som det är.",
    "year_document.answered": (
        "En medlem har redan prövat ansvarsfriheten. Rätta felet i nästa års årsredovisning."
    ),
    "year_document.no_cause": "Skriv varför dokumentet rättas.",
    "year_document.replaced": "Dokumentet är ersatt av en rättad version. Ladda om sidan.",
    "year_document.no_meeting": "Välj ett av styrelsens kommande sammanträden.",
    "year_document.no_paragraph": "Ingen justerad paragraf väntar på att läsas.",
    "year_document.not_awaited": (
        "Underskriften väntas inte. Den är redan lämnad, eller så är årsredovisningen inte "
        "fastställd eller redan färdig."
    ),
    "year_document.other_bytes": "Sidan visade en annan fil än den fastställda. Ladda om den.",
    "year_document.not_scan": "Filen ska vara en PDF, JPEG eller PNG.",
    "year_document.no_reason": "Skriv varför ledamoten inte skriver under.",
    "year_document.nobody_signs": "Minst en ledamot måste skriva under.",
    "year_document.signature_stays": (
        "Underskriften står kvar: ledamoten har lämnat den själv, eller så har alla skrivit under."
    ),
    "year_document.day_outside": "Ange en dag från och med den {first} till och med i dag.",
    "year_document.not_final": (
        "Dokumentet är inte färdigt. Det ska vara fastställt, och en årsredovisning underskriven."
    ),
    "year_document.no_recipient": "Välj minst en mottagare.",
    "year_document.not_signed": "Revisionsberättelsen lämnas när årsredovisningen är underskriven.",
    "year_document.audit_stays": (
        "En medlem har redan prövat ansvarsfriheten, så revisionsberättelsen kan inte bytas ut."
    ),
    "year_document.not_audited": "Ansvarsfriheten prövas när revisionsberättelsen har kommit.",
    "year_document.no_remark": "Skriv medlemmens skäl till att inte bevilja ansvarsfrihet.",
}
