"""The error messages about year documents, by code."""

from app.reporting.annual_report.domain.states import MAX_PICTURES, MIN_COVER_WIDTH

SENTENCES = {
    "year_document.too_early": "Det är för tidigt att börja på {title}.",
    "year_document.frozen": (
        "Dokumentet är låst och kan inte ändras. Det kan låsas upp fram till att styrelsen har fastställt det."
    ),
    "year_document.has_case": "Dokumentet har varit låst och finns i diariet. Det tas inte bort.",
    "year_document.no_heading": "Skriv en rubrik.",
    "year_document.usual_section": (
        "Avsnittet är obligatoriskt och kan inte tas bort. Utan text och tabeller skrivs det inte ut."
    ),
    "year_document.other_order": "Listan har ändrats under tiden. Ladda om sidan.",
    "year_document.no_alt_text": "Beskriv vad bilden visar.",
    "year_document.many_pictures": (
        f"Dokumentet har redan {MAX_PICTURES} bilder, och fler ryms inte. Ta bort en först."
    ),
    "year_document.small_cover": (
        "Bilden är {width} bildpunkter bred och skulle bli suddig på omslaget. Välj en som är "
        f"minst {MIN_COVER_WIDTH} bildpunkter bred, helst liggande."
    ),
    "year_document.check_gone": (
        "Siffrorna har ändrats sedan sidan visades, och avvikelsen är inte längre densamma. "
        "Förklaringen är inte sparad."
    ),
    "year_document.flawed": "Dokumentet kan inte låsas ännu. {flaws}",
    "year_document.holds_number": (
        "Texten innehåller något som ser ut som ett personnummer. Ta bort det, eller skriv varför det får stå kvar."
    ),
    "year_document.not_proposed": "Åtgärden kan bara utföras medan dokumentet är ett låst förslag.",
    "year_document.not_adopted": "Dokumentet är inte fastställt, så det kan ändras som det är.",
    "year_document.answered": ("En medlem har redan prövat ansvarsfriheten. Rätta felet i nästa års årsredovisning."),
    "year_document.no_cause": "Skriv varför dokumentet rättas.",
    "year_document.replaced": "Dokumentet är ersatt av en rättad version. Ladda om sidan.",
    "year_document.no_meeting": "Välj ett av styrelsens kommande sammanträden.",
    "year_document.not_awaited": (
        "Underskriften kan inte lämnas. Den är redan lämnad, eller så är årsredovisningen inte "
        "fastställd eller redan färdig."
    ),
    "year_document.other_bytes": "Sidan visade en annan fil än den fastställda. Ladda om den.",
    "year_document.not_scan": "Filen ska vara en PDF eller bild.",
    "year_document.no_reason": "Skriv varför ledamoten inte undertecknar.",
    "year_document.nobody_signs": "Minst en ledamot måste underteckna.",
    "year_document.signature_stays": (
        "Underskriften kan inte tas bort: ledamoten har lämnat den själv, eller så har alla undertecknat."
    ),
    "year_document.day_outside": "Ange en dag från och med den {first} till och med i dag.",
    "year_document.not_final": (
        "Dokumentet är inte färdigt. Det ska vara fastställt, och en årsredovisning undertecknad."
    ),
    "year_document.no_recipient": "Välj minst en mottagare.",
    "year_document.not_signed": "Revisionsberättelsen lämnas när årsredovisningen är undertecknad.",
    "year_document.audit_came": (
        "Revisionsberättelsen har bytts ut eller tagits bort sedan du öppnade sidan. Gå till "
        "årsredovisningens sida och se vilka som finns nu."
    ),
    "year_document.no_auditor": "Skriv vem som har undertecknat berättelsen.",
    "year_document.audit_twice": "Den här filen är redan lämnad, som berättelse från {auditor}.",
    "year_document.only_audit": "Den enda revisionsberättelsen kan bytas ut, men inte tas bort.",
    "year_document.names_secret": ("Dokumentet nämner en insats med sekretess. Skriv varför det ändå får lämnas ut."),
    "year_document.not_published": "Publicera årsredovisningen först.",
    "year_document.audit_sensitive": "Skriv varför filen kan publiceras, eller be om en ny fil.",
    "year_document.audit_not_sendable": (
        "Ange skäl för att skicka revisionsberättelsen med vanlig e-post, eller be om en ny fil."
    ),
    "year_document.answer_came": (
        "Någon annan har registrerat beslutet sedan du öppnade sidan: ansvarsfrihet {said} den "
        "{day}. Spara igen om ditt ska gälla i stället."
    ),
    "year_document.audit_stays": (
        "En medlem har redan prövat ansvarsfriheten, så revisionsberättelsen kan inte bytas ut."
    ),
    "year_document.not_audited": "Ansvarsfriheten prövas när revisionsberättelsen har kommit.",
    "year_document.no_remark": "Skriv medlemmens skäl till att inte bevilja ansvarsfrihet.",
}
