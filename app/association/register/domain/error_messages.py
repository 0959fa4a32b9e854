"""The error messages about cases and records, by code."""

from app.association.register.domain.records import PROVISION_EXAMPLE

SENTENCES = {
    "registry.heading_missing": "Fyll i en ärendemening: vad ärendet gäller, i en rad.",
    "registry.counterpart_missing": "Fyll i vem handlingen kom från eller skickades till.",
    "registry.content_missing": "Fyll i kort vad handlingen gäller.",
    "registry.secret_title": (
        "Rubriken på handling {number} har text som är sekretessmarkerad eller maskad. "
        "Skriv om rubriken, eller låt bli att visa den för alla."
    ),
    "registry.record_erased": "Handlingen är gallrad och kan inte rättas.",
    "registry.same_case": "Välj ett annat ärende.",
    "registry.already_moved": "Handlingen är redan flyttad.",
    "registry.move_erased": "Handlingen är gallrad och kan inte flyttas.",
    "registry.move_bound": (
        "Handlingen hör till ett sammanträde, ett beslut, en ansökan eller en begäran i Klubba och måste finnas "
        "kvar i sitt ärende. Hänvisa i stället till det andra ärendet."
    ),
    "registry.dated_in_future": (
        "Datumet {day} ligger i framtiden. Ange den dag då handlingen kom in, skickades eller upprättades."
    ),
    "registry.provision_missing": (
        f"Ange vilken bestämmelse som sekretessen stöder sig på, till exempel {PROVISION_EXAMPLE}."
    ),
    "registry.authority_missing": "Ange vilken myndighet som har gjort anteckningen.",
    "registry.number_taken": "Diarienumret {number} finns redan i diariet.",
    "registry.built_on": (
        "Ärendet {number} har använts sedan det importerades: det har nya handlingar, eller står "
        "på en dagordning, i ett beslut eller i en insats. Därför går det inte att ångra."
    ),
    "registry.pattern_fields": (
        "Mönstret ska innehålla {{år}} och {{nummer}} en gång var, "
        "till exempel {{år}}/{{nummer:4}} eller SF-{{år}}-{{nummer}}."
    ),
    "registry.pattern_signs": ("Mönstret får bara innehålla bokstäver, siffror, mellanslag och tecknen / - . :"),
}
